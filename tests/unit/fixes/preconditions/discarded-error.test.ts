import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';
import { inTransaction, KAFKAJS } from '../../../harness/fix-preludes.ts';

it.each([
  ['console.warn', /^autofix$/],
  ['library.reportError', /^editor: Remove the retry, and abort once\.$/],
])('removing a second abort whose error goes to %s gives %s', (log, summary) => {
  const code = inTransaction('await tx.send(m);').replace(
    'await undo(tx);',
    `try { await tx.abort().catch(() => tx.abort()); } catch (error) { ${log}(error); }`,
  );

  expect(offersOf(`${KAFKAJS}\n${code}`, 'app.js', /around-abort/)[0]?.summary).toMatch(summary);
});
