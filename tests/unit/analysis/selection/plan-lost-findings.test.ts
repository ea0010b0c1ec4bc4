/* The selection only saves work: an analysis of everything finds nothing more. */
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { expect, it } from 'vitest';
import { asOneRun } from '../../../../src/analysis/project/snapshot.ts';
import { labelledPrograms } from '../../../harness/labelled-programs.ts';
import { ATOMICALLY, KAFKA_MODULE, TestProject } from '../../../harness/linted-project.ts';
import { lostFindings } from './lost-findings.ts';

function lostIn(cwd: string): Promise<string[]> {
  const names = globSync('**/*.{js,mjs,cjs,ts,mts,cts}', { cwd, ignore: ['**/node_modules'] });
  expect(names).not.toEqual([]);
  return asOneRun(() =>
    names.flatMap((name) => lostFindings(join(cwd, name), cwd).map((finding) => `${name}: ${finding}`)),
  );
}

it('the labelled programs lose no finding', async () => {
  const { root } = new TestProject(
    Object.fromEntries(labelledPrograms.map(({ name, text }) => [name, text])),
  );

  expect(await lostIn(root)).toEqual([]);
});

it.each(['order-service', 'enrichment-pipeline', 'monorepo'])(
  'the example %s loses no finding',
  async (name) => {
    expect(await lostIn(join(import.meta.dirname, '../../../../examples', name))).toEqual([]);
  },
);

it.each([
  [3, []],
  [4, ['floating on line 1']],
])('a publisher that is handed through %i files loses %j', (distance, lost) => {
  const relays = Array.from(
    { length: distance - 1 },
    (_, index) =>
      [
        `${index + 1}.js`,
        `import { run as next } from './${index}.js'; export const run = (bus) => next(bus);`,
      ] as const,
  );
  const { root } = new TestProject({
    ...Object.fromEntries(relays),
    '0.js': 'export async function run(bus) { await bus.atomically(async (out) => { out.send(record); }); }',
    'kafka.js': `${KAFKA_MODULE} export ${ATOMICALLY}`,
    'main.js': `import * as bus from './kafka.js'; import { run } from './${distance - 1}.js'; await run(bus);`,
  });

  expect(lostFindings(join(root, '0.js'), root)).toEqual(lost);
});
