import { expect, it } from 'vitest';
import { entriesOf, linesOf } from '../../../scripts/compare/entries.ts';
import { checkServices } from '../../../scripts/compare/services.ts';
import { root } from '../../../scripts/root.ts';

it('the services get the recorded results (after an intended change, run npx vitest run tests/corpus/compare/services.test.ts -u)', async () => {
  const run = await checkServices(root);
  const entries = entriesOf(run).map((entry) => `${linesOf(entry).join('\n')}\n`);

  expect(run.errors).toEqual([]);
  expect(run.steps).toBeGreaterThan(0);
  await expect(entries.sort().join('')).toMatchFileSnapshot('services.txt');
}, 600_000);
