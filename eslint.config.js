import { readFileSync } from 'node:fs';
import eslintPlugin from 'eslint-plugin-eslint-plugin';
import { createNodeResolver, importX } from 'eslint-plugin-import-x';
import { defineConfig, globalIgnores } from 'eslint/config';
import tseslint from 'typescript-eslint';
import prettier from './prettier.config.js';

/** The layers of src. Each imports only from those before it. */
const LAYERS = [
  ['support'],
  ['taxonomy'],
  ['clients'],
  ['settings.ts', 'analysis/coverage-limits.ts'],
  ['analysis/name-guesses'],
  ['analysis/ir'],
  ['analysis/project'],
  ['analysis/selection'],
  ['analysis/domain'],
  ['analysis/engine'],
  ['analysis/models'],
  ['analysis/kafka'],
  ['analysis/checks'],
  ['analysis/result.ts', 'analysis/timeline-result.ts', 'analysis/explanation.ts'],
  ['analysis/results'],
  ['analysis/index.ts', 'analysis/analyse.ts', 'analysis/core.ts', 'analysis/load-core.ts'],
  ['fixes'],
  ['rules'],
  ['presets.ts', 'taxonomy-exports.ts'],
  ['cli'],
];

const inSrc = (paths) => paths.map((path) => `src/${path}`);
const zones = LAYERS.flatMap((layer, index) =>
  LAYERS.slice(index + 1)
    .flat()
    .map((from) => ({
      target: inSrc(layer),
      from: `src/${from}`,
    })),
);

zones.push({
  target: inSrc(['fixes/editing', 'fixes/repairs', 'fixes/simplifier']),
  from: 'src/fixes/rules',
});

zones.push({
  target: 'src/analysis/engine',
  from: inSrc(['clients', 'taxonomy']),
  message: 'The engine knows no client. Ask `interpreter.host`.',
});

zones.push({
  target: 'src/fixes',
  from: 'src/analysis/name-guesses',
  except: ['senders.ts'],
  message: 'A guess from a name must not raise the tier of a fix.',
});

/** A selector for the members of the types `ClientId` and `InferredClientId`. */
const CLIENT_ID = `Literal[value=/^(${readFileSync(new URL('src/clients/profile.ts', import.meta.url), 'utf8')
  .match(/(?<=ClientId =[^;]*')[\w-]+(?=')/g)
  .join('|')})$/]`;

const MISSING_IN_EDITORS = [
  { object: 'RegExp', property: 'escape' },
  { object: 'Promise', property: 'try' },
].map((member) => ({ ...member, message: "The rules also run on an editor's Node.js 22, which lacks it." }));

export default defineConfig(
  globalIgnores([
    'dist',
    'esm',
    'coverage',
    '.cache',
    'examples',
    'tests/corpus/programs',
    'tests/corpus/fixtures',
  ]),
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  {
    files: ['**/*.ts'],
    extends: [tseslint.configs.strictTypeChecked, tseslint.configs.stylisticTypeChecked],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/consistent-type-imports': 'error',
      // The strict preset forbids the `!` that this one would prefer.
      '@typescript-eslint/non-nullable-type-assertion-style': 'off',
      // The slowest rule, and no enum is declared here.
      '@typescript-eslint/no-unsafe-enum-assignment': 'off',
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
    },
  },
  { files: ['**/*.{js,mjs}'], extends: [tseslint.configs.strict, tseslint.configs.stylistic] },
  {
    // The runners are printed for users, who compare new versions with their copies.
    ignores: ['runners/**', 'tests/unit/cli/map/programs/**'],
    rules: {
      curly: ['error', 'multi-line', 'consistent'],
      // Prettier wraps the code, but not the comments.
      'max-len': ['error', { code: Number.MAX_SAFE_INTEGER, comments: prettier.printWidth }],
    },
  },
  {
    files: ['src/**/*.ts'],
    plugins: { 'import-x': importX },
    settings: {
      'import-x/extensions': ['.ts'],
      'import-x/resolver-next': [createNodeResolver({ extensionAlias: { '.js': ['.ts', '.js'] } })],
    },
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        { name: '@typescript-eslint/utils', allowTypeImports: true, message: 'Use syntax/estree.ts.' },
      ],
      'no-nested-ternary': 'error',
      'import-x/no-cycle': ['error', { ignoreExternal: true }],
      'import-x/no-restricted-paths': ['error', { basePath: import.meta.dirname, zones }],
    },
  },
  {
    files: ['src/**/*.ts'],
    ignores: ['src/cli/**'],
    rules: { 'no-restricted-properties': ['error', ...MISSING_IN_EDITORS] },
  },
  {
    // What became of a producer is decided in one place, so that the reports and the notes cannot disagree.
    files: ['src/analysis/{checks,results}/**/*.ts'],
    ignores: ['src/analysis/checks/recovery/fates/**'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '.',
              importNamePattern: '^(reactionsTo|eventsAfter|possibleExitAfter|recoveryOf|STOPPED\\w*)$',
              message: 'Ask `context.fates`.',
            },
          ],
        },
      ],
      'no-restricted-properties': [
        'error',
        ...MISSING_IN_EDITORS,
        { property: 'reactions', message: 'Ask `context.fates`.' },
      ],
    },
  },
  {
    // A table with an entry for each client is allowed, because the compiler asks for a new client's entry.
    files: ['src/**/*.ts'],
    ignores: ['src/clients/**'],
    rules: {
      'no-restricted-syntax': [
        'error',
        ...[
          `:matches(BinaryExpression, SwitchCase) > ${CLIENT_ID}`,
          `MemberExpression[property.name=/^(includes|some|find)$/] > .object ${CLIENT_ID}`,
          `CallExpression[callee.property.name=/^(includes|has)$/] > ${CLIENT_ID}`,
          "Identifier[name='isJavaPort']",
        ].map((selector) => ({
          selector,
          message: "Ask the client's profile for the fact that matters here.",
        })),
      ],
    },
  },
  { files: ['src/rules/**/*.ts'], extends: [eslintPlugin.configs.recommended] },
);
