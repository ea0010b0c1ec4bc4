import { cp, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { ESLint } from 'eslint';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { copyPrograms, IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { copied, INSTALL, packed, run, succeeds, type Project } from './fresh-project.ts';
import { plantSecondAbort } from './second-abort.ts';

const root = path.join(import.meta.dirname, '../../..');

const FLAT_CONFIG = `import parser from '@typescript-eslint/parser';
import kafkaTransactions from 'eslint-plugin-kafka-transactions';

export default [{ ...kafkaTransactions.configs.strict, files: ['**/*.{js,cjs,mjs,ts}'], languageOptions: { parser } }];
`;
const LEGACY_CONFIG = {
  parser: '@typescript-eslint/parser',
  parserOptions: { ecmaVersion: 'latest', sourceType: 'module' },
  env: { es2024: true },
  extends: 'plugin:kafka-transactions/strict-legacy',
};
const ESLINTRC =
  'ESLINT_USE_FLAT_CONFIG=false npx eslint --no-eslintrc --config legacy.json --ext .js,.cjs,.mjs,.ts';

/**
 * A project with the given versions, both kinds of configuration, and a sample of the programs with mistakes
 * in `mistakes`.
 */
async function projectWith(versions: string): Promise<Project> {
  const project = await copied('setups/eslintrc');
  const { folder } = project;
  await succeeds(`${INSTALL} --save-dev --save-exact ${versions}`, folder);
  await copyPrograms('incorrect', 8, path.join(folder, 'mistakes'));
  // None of those programs has an autofix.
  const fixable = path.join(folder, 'mistakes/second-abort.ts');
  await cp(path.join(folder, 'src/publish.ts'), fixable);
  await plantSecondAbort(fixable);
  await writeFile(path.join(folder, 'eslint.config.js'), FLAT_CONFIG);
  await writeFile(path.join(folder, 'legacy.json'), JSON.stringify(LEGACY_CONFIG));
  return project;
}

/** Each report of an ESLint command, with its fix and suggestions. */
async function reportsOf(command: string, { folder }: Project): Promise<object[]> {
  const { stdout, stderr } = await run(`${command} --format json`, folder);
  if (!stdout.startsWith('[')) throw new Error(stdout + stderr);
  return (JSON.parse(stdout) as ESLint.LintResult[])
    .sort((a, b) => (a.filePath < b.filePath ? -1 : 1))
    .flatMap(({ filePath, messages }) =>
      messages.map(({ line, ruleId, message, fix, suggestions }) => ({
        place: `${path.relative(folder, filePath)}:${line}`,
        ruleId,
        message,
        fix,
        suggestions: suggestions?.map((suggestion) => suggestion.fix),
      })),
    );
}

/** Expects `map` to fail on the example's mistake, and to pass once a comment suppresses it. */
async function expectWorkingMap({ folder }: Project): Promise<void> {
  await succeeds(`(echo '/* eslint-disable */'; cat src/publish.ts) > disabled.ts`, folder);

  expect(await run('npx --no -- kafka-transactions map src', folder)).toMatchObject({
    status: 1,
    stderr: '',
  });
  expect(await succeeds('npx --no -- kafka-transactions map disabled.ts', folder)).toContain('(suppressed)');
}

let expected: object[];

beforeAll(async () => {
  const highest = await projectWith('eslint@10 @typescript-eslint/parser@8 typescript@6.0');
  expected = await reportsOf('npx eslint mistakes', highest).finally(highest.remove);
});

it('reports and fixes with the highest ESLint and typescript-eslint', () => {
  expect(expected.length).toBeGreaterThan(20);
  expect(expected).not.toContainEqual(expect.objectContaining({ ruleId: null }));
  expect(expected).toContainEqual(expect.objectContaining({ fix: expect.any(Object) as object }));
});

describe('ESLint 8.57.0 with typescript-eslint 8.0.0', () => {
  let project: Project;

  beforeAll(async () => {
    project = await projectWith('eslint@8.57.0 @typescript-eslint/parser@8.0.0');
  });
  afterAll(() => project.remove());

  it('gives the same reports and fixes with flat configuration', async () => {
    expect(await reportsOf('npx eslint mistakes', project)).toEqual(expected);
  });

  it('gives the same reports and fixes with .eslintrc', async () => {
    expect(await reportsOf(`${ESLINTRC} mistakes`, project)).toEqual(expected);
  });

  it('reports what only types tell', async () => {
    const typed = path.join(project.folder, 'typed');
    await cp(path.join(root, 'examples/setups/typescript-typed'), typed, { recursive: true });
    await writeFile(
      path.join(typed, 'legacy.json'),
      JSON.stringify({
        ...LEGACY_CONFIG,
        parserOptions: { project: true },
        extends: 'plugin:kafka-transactions/recommended-type-checked-legacy',
      }),
    );

    expect(await reportsOf(`cd typed && ${ESLINTRC} src`, project)).toMatchObject([
      { ruleId: 'kafka-transactions/no-abort-after-commit' },
    ]);
  });

  it('runs map', () => expectWorkingMap(project));
});

// tests/system/hosts/linters.test.ts compares the newest ESLint 9.
if (IS_EXHAUSTIVE) {
  it('gives the same reports and fixes, and runs map, with ESLint 9.0.0', async () => {
    const project = await projectWith('eslint@9.0.0 @typescript-eslint/parser@8.0.0');
    onTestFinished(project.remove);

    expect(await reportsOf('npx eslint mistakes', project)).toEqual(expected);
    await expectWorkingMap(project);
  });
}

it.each([
  ['5.62.0', '4.9.5'],
  ...(IS_EXHAUSTIVE
    ? [
        ['6.0.0', '5.1.6'],
        ['7.18.0', '5.4.5'],
      ]
    : []),
])('gives the same reports and fixes with parser %s and TypeScript %s', async (parser, typescript) => {
  const project = await projectWith(
    `eslint@8.57.0 @typescript-eslint/parser@${parser} typescript@${typescript}`,
  );
  onTestFinished(project.remove);

  expect(await reportsOf(`${ESLINTRC} mistakes`, project)).toEqual(expected);
});

it('installs beside ESLint 7 without changing it, says what it needs there, and runs the commands', async () => {
  const project = await copied('setups/eslintrc');
  const { folder } = project;
  onTestFinished(project.remove);
  const versions = async (): Promise<string> =>
    succeeds(
      'grep \'"version"\' node_modules/{eslint,typescript,@typescript-eslint/parser}/package.json',
      folder,
    );
  await writeFile(path.join(folder, 'package.json'), '{ "private": true }');
  await succeeds(
    `${INSTALL} --save-dev eslint@7.27.0 @typescript-eslint/parser@5.0.0 typescript@4.3.2`,
    folder,
  );
  // TypeScript 4.3 cannot parse `type` before an imported name.
  await succeeds("sed -i 's/type Message/Message/' src/publish.ts", folder);
  const before = await versions();
  await succeeds(`${INSTALL} --save-dev ${(await packed()).tarball}`, folder);

  expect(await versions()).toBe(before);
  expect((await run('npx eslint src --ext .ts', folder)).stderr).toContain('needs ESLint 8.57 or later');
  expect((await run('npx --no -- kafka-transactions map -c eslint.config.js src', folder)).stderr).toContain(
    '--config needs ESLint 8.57 or later',
  );
  await rm(path.join(folder, '.eslintrc.json'));
  await expectWorkingMap(project);
  await plantSecondAbort(path.join(folder, 'src/publish.ts'));
  expect(await succeeds('npx --no -- kafka-transactions check --fix src', folder)).toContain('Fixed 1 file.');
});
