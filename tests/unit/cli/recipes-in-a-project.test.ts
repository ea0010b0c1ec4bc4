/* The printed recipes pass the checks that a user's project is likely to have. */
import path from 'node:path';
import { Linter } from 'eslint';
import { builtinRules } from 'eslint/use-at-your-own-risk';
import ts from 'typescript';
import tseslint from 'typescript-eslint';
import { expect, it } from 'vitest';
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { RECIPE_CLIENTS, RECIPE_NAMES } from '../../../src/cli/recipes.ts';
import { CLIENT_TYPES } from '../../harness/client-types.ts';
import { POSTGRES_START_UP } from '../../harness/outbox-page.ts';
import { invoked } from '../../harness/invoked.ts';

const folder = path.join(import.meta.dirname, '../..');
const RECIPES = RECIPE_CLIENTS.flatMap((client) => RECIPE_NAMES.map((name) => [client, name] as const));

const SOURCES = new Map([
  ...RECIPES.map(
    ([client, name]) => [path.join(folder, `${client}.${name}.ts`), recipeSource(client, name)] as const,
  ),
  [path.join(folder, 'relay.ts'), recipeSource('kafkajs', 'outbox')],
  [path.join(folder, 'main.ts'), POSTGRES_START_UP],
]);

const options = {
  ...CLIENT_TYPES,
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  verbatimModuleSyntax: true,
  isolatedModules: true,
  declaration: true,
  skipLibCheck: true,
  module: ts.ModuleKind.NodeNext,
  lib: ['lib.es2022.d.ts'],
  types: ['node'],
};
const host = ts.createCompilerHost(options, true);
host.readFile = (file) => SOURCES.get(path.resolve(file)) ?? ts.sys.readFile(file);
host.fileExists = (file) => SOURCES.has(path.resolve(file)) || ts.sys.fileExists(file);
const program = ts.createProgram([...SOURCES.keys()], options, host);

/** The preset of `@eslint/js`, which is generated from the same flag, with the globals of Node.js. */
const RECOMMENDED: Linter.Config = {
  languageOptions: {
    globals: Object.fromEntries(Object.getOwnPropertyNames(globalThis).map((name) => [name, 'readonly'])),
  },
  rules: Object.fromEntries(
    // eslint-disable-next-line @typescript-eslint/no-deprecated -- ESLint has no other list of its rules.
    [...builtinRules].filter(([, { meta }]) => meta?.docs?.recommended).map(([name]) => [name, 'error']),
  ),
};

const reportsOn = (file: string, code: string, config: Linter.Config[]): string[] =>
  new Linter({ cwd: folder })
    .verify(code, config, file)
    .map(({ line, ruleId, message }) => `${path.basename(file)}:${line} ${ruleId}: ${message}`);

it("the recipes compile against the clients' own types, with the checks of `tsc --init`", () => {
  expect(ts.formatDiagnostics(ts.getPreEmitDiagnostics(program), host)).toBe('');
});

// Whether an assertion such as `rows[0]!` is needed depends on this option.
it.each([true, false])(
  "the recipes pass typescript-eslint's recommendedTypeChecked, with noUncheckedIndexedAccess: %s",
  (noUncheckedIndexedAccess) => {
    const typed = ts.createProgram(
      [...SOURCES.keys()],
      { ...options, noUncheckedIndexedAccess },
      host,
      program,
    );
    const config = [
      RECOMMENDED,
      ...tseslint.configs.recommendedTypeChecked,
      { languageOptions: { parserOptions: { programs: [typed] } } },
    ] as Linter.Config[];

    expect([...SOURCES].flatMap(([file, code]) => reportsOn(file, code, config))).toEqual([]);
  },
);

it.each(RECIPES)("the JavaScript forms pass ESLint's recommended: %s, %s", async (client, name) => {
  for (const [flag, file] of Object.entries({ '--js': 'a.mjs', '--cjs': 'a.cjs' })) {
    const { code, out } = await invoked(['recipe', name, '--client', client, flag], folder);

    expect([code, reportsOn(file, out, [RECOMMENDED])]).toEqual([0, []]);
  }
});
