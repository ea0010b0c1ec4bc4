import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { defineConfig, type Rolldown, type UserConfig } from 'tsdown';

/**
 * The packages of which `dist/vendor` has a copy. As dependencies they would have to agree with the project's
 * ESLint, parser and TypeScript, and a package manager would add those to projects that have none.
 */
const vendored = { linter: 'eslint/universal', 'typescript-parser': './scripts/build/typescript-parser.mjs' };

/** Writes the licences of the packages in a bundle beside it. */
const licences = (bundle: string): Rolldown.Plugin => ({
  name: 'licences',
  generateBundle() {
    const folders = [...this.getModuleIds()].flatMap(
      (id) => /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? [],
    );
    const texts = [...new Set(folders)].sort().flatMap((folder) => {
      const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
      const { name, version, license } = JSON.parse(read('package.json')) as Record<string, string>;
      const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|thirdpartynotice)/i.test(file));
      // Some packages have their licence only in the README.
      const readmes = readdirSync(folder).filter((file) => /^readme/i.test(file));
      return [
        `===== ${[name, version, license].join(' ')} =====`,
        ...(files.length > 0 ? files : readmes).map(read),
      ];
    });
    this.emitFile({ type: 'asset', fileName: `${bundle}.LICENSES.txt`, source: texts.join('\n\n') });
  },
});

const exported = { index: 'src/index.ts', taxonomy: 'src/taxonomy-exports.ts' };
/** The parts that src/deferred.ts loads when the first file needs them. */
const deferred = {
  clients: 'src/clients/index.ts',
  rules: 'src/rules/index.ts',
  core: 'src/analysis/core.ts',
};

const common = {
  platform: 'node',
  // The oldest Node.js on which an editor runs the rules.
  target: 'node22',
  // A rule must load code synchronously, under Yarn's Plug'n'Play too. The files of esm/ wrap the bundle for
  // `import`.
  format: 'cjs',
  checks: { legacyCjs: false, bundlerTimings: false },
  report: false,
} satisfies UserConfig;

export default defineConfig([
  {
    ...common,
    entry: { ...exported, ...deferred, cli: 'src/cli/kafka-transactions.ts' },
    define: { 'process.env.KAFKA_TRANSACTIONS_INVARIANTS': "'false'" },
    inputOptions: { resolve: { conditionNames: ['bundled', 'node', 'import', 'require', 'default'] } },
    outputOptions: {
      strict: true,
      // What every lint loads is one chunk, apart from the little that `./taxonomy` shares with it.
      codeSplitting: {
        groups: [
          {
            name: 'shared',
            test: /src[\\/](?:taxonomy[\\/]categories|clients[\\/]java-methods|support[\\/]memoize)\.ts$/,
          },
          { name: 'plugin', test: /src[\\/]index\.ts$/ },
        ],
      },
    },
    deps: { neverBundle: ['@typescript-eslint/utils'], onlyBundle: false },
    plugins: [licences('index')],
    dts: { entry: Object.values(exported) },
    copy: 'esm/*',
  },
  ...Object.entries(vendored).map(([file, name]): UserConfig => ({
    ...common,
    entry: { [file]: createRequire(import.meta.url).resolve(name) },
    outDir: 'dist/vendor',
    deps: { alwaysBundle: [/./], onlyBundle: false },
    outputOptions: { codeSplitting: false },
    plugins: [licences(file)],
    minify: true,
    dts: false,
    clean: false,
  })),
]);
