// An editor runs ESLint with a Node.js of its own, which may be older than the one in `engines`.

import { cp, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Linter } from 'eslint';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { VARIANTS, writeVariant } from '../../../scripts/compare/services.ts';
import { root } from '../../../scripts/root.ts';
import { FIXABLE } from '../../harness/checked.ts';
import { labelledProjects, PROJECTS_ROOT } from '../../harness/labelled-projects.ts';
import { copyPrograms, sampleOf } from '../../harness/thoroughness.ts';
import { succeeds } from '../packed/fresh-project.ts';

const NAME = 'eslint-plugin-kafka-transactions';

let scratch: string;
let programs: string;
let expected: Linter.LintMessage[];

async function reportsOn(node: string): Promise<Linter.LintMessage[]> {
  const script = path.join(import.meta.dirname, 'print-reports.mjs');
  return JSON.parse(await succeeds(`${node} ${script} .`, programs)) as Linter.LintMessage[];
}

beforeAll(async () => {
  scratch = await realpath(await mkdtemp(path.join(tmpdir(), 'editor-node-')));
  programs = path.join(scratch, 'programs');
  await copyPrograms('incorrect', 4, path.join(programs, 'incorrect'));
  await copyPrograms('correct', 10, path.join(programs, 'correct'));
  for (const { name } of sampleOf(labelledProjects, 4)) {
    await cp(path.join(PROJECTS_ROOT, name), path.join(programs, name), { recursive: true });
  }
  for (const variant of sampleOf(VARIANTS, 40, 1)) writeVariant(variant, programs);
  await writeFile(path.join(programs, 'fixable.js'), FIXABLE);
  expected = await reportsOn(process.execPath);
});
afterAll(() => rm(scratch, { recursive: true, force: true }));

it('the programs get reports, autofixes and suggestions', () => {
  expect(new Set(expected.map(({ ruleId }) => ruleId)).size).toBeGreaterThan(20);
  expect(expected.some(({ fix }) => fix)).toBe(true);
  expect(expected.some(({ suggestions }) => suggestions?.length)).toBe(true);
});

describe.each([22, 24])('Node.js %i', (major) => {
  let node: string;

  beforeAll(async () => {
    const prefix = path.join(scratch, `node-${major}`);
    await succeeds(`micromamba create --yes --prefix ${prefix} --channel conda-forge nodejs=${major}`, root);
    node = path.join(prefix, 'bin/node');
    expect(await succeeds(`${node} --version`, root)).toMatch(`v${major}.`);
  });

  it('gives the same reports and fixes', async () => {
    expect(await reportsOn(node)).toEqual(expected);
  });

  describe.each(['require', 'import'])('through %s', (load) => {
    it.each([
      [NAME, 'Object.keys(loaded.rules)'],
      [
        `${NAME}/taxonomy`,
        "loaded.rows.map(({ id }) => [loaded.appearancesOf(id, 'kafkajs'), loaded.rowsCalled(id)])",
      ],
    ])('loads %s', async (specifier, expression) => {
      const script = `Promise.resolve(${load}('${specifier}')).then((loaded) => console.log('%j', ${expression}))`;

      expect(await succeeds(`${node} --eval "${script}"`, root)).toBe(
        await succeeds(`${process.execPath} --eval "${script}"`, root),
      );
    });
  });
});
