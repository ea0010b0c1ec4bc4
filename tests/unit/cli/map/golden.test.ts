import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { mapsText } from '../../../../src/cli/map/terminal.ts';
import { expectConsistent } from '../../../harness/map/consistency.ts';
import { lintedAndMapped } from '../../../harness/map/map-of.ts';

const root = path.resolve(import.meta.dirname, '../../../..');

/**
 * Each folder of programs, and the folder of their expected maps. Update those with
 * `npx vitest run tests/unit/cli/map/golden.test.ts -u`.
 */
const FOLDERS = {
  'examples/order-service/src/correct': 'order-service/correct',
  'examples/order-service/src/mistakes': 'order-service/mistakes',
  'examples/enrichment-pipeline/src/correct': 'enrichment-pipeline/correct',
  'examples/enrichment-pipeline/src/mistakes': 'enrichment-pipeline/mistakes',
  'tests/unit/cli/map/programs': 'programs',
};

// The programs of this folder end in .txt, which keeps them out of the project's own type check and lint.
const cases = Object.entries(FOLDERS).flatMap(([folder, goldens]) =>
  readdirSync(path.join(root, folder)).map((name) => ({ source: `${folder}/${name}`, goldens })),
);

it.each(cases)('maps $source', async ({ source, goldens }) => {
  const file = source.replace(/\.txt$/, '');
  const { map, reports } = lintedAndMapped(readFileSync(path.join(root, source), 'utf8'), file, {
    testFiles: true,
  });
  const text = mapsText([map], { width: 90, rows: false, paint: (_, plain) => plain });

  expect(map.tables.length).toBeGreaterThan(0);
  expect(map.complete).toBe(true);
  expectConsistent(file, map, reports);
  await expect(text).toMatchFileSnapshot(`golden/${goldens}/${path.basename(file)}.txt`);
});
