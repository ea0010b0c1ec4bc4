import { expect, it } from 'vitest';
import { KAFKAJS, supervised } from '../../../harness/fix-preludes.ts';
import { exportedRun, offeredTextsOf } from '../../../harness/fixes/withheld.ts';

it('names an error that was called _', () => {
  const code = `${KAFKAJS}\n${supervised(exportedRun('try { await write(m); } catch (_) { console.warn(); }'))}`;

  expect(offeredTextsOf('require-application-recoverable-path', code)).toEqual([
    'error) { console.warn(); throw error; }',
  ]);
});
