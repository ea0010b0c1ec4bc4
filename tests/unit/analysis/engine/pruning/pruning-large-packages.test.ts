/* A caller in a large package is pruned early. Its retry after a failed commit must still be found. */
import { expect, it } from 'vitest';
import { MAX_SMALL_FILES } from '../../../../../src/analysis/coverage-limits.ts';
import { checked } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { project } from '../../../../harness/temporary-project.ts';

const caller = (body: string): string => `import { publish } from './bus.js';
import db from 'database';
export async function save(value, count = 0) { ${body} }`;

const loop = (records: string): string =>
  caller(`for (let attempt = 1; attempt <= 3; attempt++) {
    try { return await publish(${records}); } catch (error) { if (attempt === 3) throw error; }
  }`);

const others = Array.from(
  { length: MAX_SMALL_FILES },
  (_, index) => [`other-${index}.js`, caller('await publish(value);')] as const,
);

it.each([
  ['kafkajs', 'kafkajs'],
  ['rdkafka', 'node-rdkafka'],
])('retries of the publisher recipe for %s are reported', async (client, dependency) => {
  const manifest = { 'package.json': JSON.stringify({ dependencies: { [dependency]: '*' } }) };
  const recipe = await invoked(['recipe', 'publisher', '--client', client], project(manifest));
  const { reports } = await checked(
    project({
      ...manifest,
      ...Object.fromEntries(others),
      'bus.js': recipe.out,
      'heartbeat.js': caller(`while (true) {
        try { await publish([{ value: JSON.stringify({ value, at: Date.now() }) }]); } catch (error) { console.error(error); }
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }`),
      'loop.js': loop('[{ value }]'),
      'new-work.js': loop('await db.pending()'),
      'recursion.js': caller(
        'try { await publish(value); } catch (error) { if (count >= 3) throw error; return save(value, count + 1); }',
      ),
    }),
  );

  expect
    .soft(reports.map(({ file, rule }) => `${file} ${rule}`))
    .toEqual([
      'heartbeat.js no-ignored-failure',
      'loop.js no-replay-after-commit',
      'recursion.js no-replay-after-commit',
    ]);
  // The recipe's `topic = 'orders'` is a default of the record, and has no place in the error's trace.
  expect(JSON.stringify(reports)).not.toContain('the error gets this default');
});
