import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { defineConfig, type Rolldown, type UserConfig } from 'tsdown';

/**
 * Replaces `AST_NODE_TYPES.Identifier` with its value, `'Identifier'`, and removes the import. The enums are all that the source takes
 * from @typescript-eslint/utils at run time, so the package does not depend on it.
 */
const inlineNodeTypes: Rolldown.Plugin = {
  name: 'inline-node-types',
  renderChunk(code, { fileName }) {
    if (!/\.c?js$/.test(fileName)) return null;
    return code
      .replace(
        /^(import \{( AST_\w+_TYPES,?)+ \} from |let \w+ = require\()"@typescript-eslint\/utils"\)?;$/m,
        '',
      )
      .replace(/(?:\b\w+\.)?\bAST_(?:NODE|TOKEN)_TYPES\.(\w+)/g, '"$1"');
  },
};

/** The parts that are loaded when the first file needs them. The source reaches each through a module `load-<name>.ts`. */
const deferred = {
  clients: 'src/clients/index.ts',
  rules: 'src/rules/index.ts',
  core: 'src/analysis/core.ts',
};

/** The metadata of the rules as JSON. ESLint reads it before it lints any file. The links depend on where the package is installed. */
const ruleMetadata = execFileSync(
  process.execPath,
  [
    '--import=@oxc-node/core/register',
    '--eval',
    "import('./src/rules/load-rules.ts').then((rules) => console.log(JSON.stringify(rules.RULE_METADATA, (key, value) => key === 'url' ? undefined : value)))",
  ],
  { encoding: 'utf8' },
);

const LOADER = /[\\/]load-(clients|rules|core)\.ts$/;

/** Replaces the loaders. Rules are synchronous, so they use `require`, which takes ES modules too in all supported versions of Node.js. */
const deferredLoading = (extension: string): Rolldown.Plugin => ({
  name: 'deferred-loading',
  load: {
    filter: { id: LOADER },
    handler(id) {
      const name = LOADER.exec(id)?.[1] ?? '';
      return `import { createRequire } from 'node:module';
        let loaded;
        export const load${name.replace(/^./, (first) => first.toUpperCase())} = () =>
          (loaded ??= createRequire(import.meta.url)('./${name}${extension}'));
        ${name === 'rules' ? `export const RULE_METADATA = ${ruleMetadata};` : ''}`;
    },
  },
});

/**
 * Loads the dependencies of the deferred parts with `require`. Yarn's Plug'n'Play does not resolve the imports of an ES module that is
 * itself required. For the same reason package.json has `preferUnplugged`: the package's own files must be on disk.
 */
const requiredDependencies: Rolldown.Plugin = {
  name: 'required-dependencies',
  transform: {
    filter: { id: /(?<!\.d)\.ts$/ },
    handler: (code) =>
      code.replace(
        /^import (\{[\w, ]+\}) from (["'](?:acorn|get-tsconfig)["']);$/m,
        "import { createRequire } from 'node:module'; const $1 = createRequire(import.meta.url)($2);",
      ),
  },
};

/**
 * The packages of which `dist/vendor` has a copy, by the module of src/modules that loads them. As dependencies they would have to agree
 * with the project's ESLint, parser and TypeScript, and a package manager would add those to projects that have none.
 */
const vendored = { linter: 'eslint/universal', 'typescript-parser': '@typescript-eslint/parser' };

const vendoredLoading: Rolldown.Plugin = {
  name: 'vendored-loading',
  transform: {
    filter: { id: /[\\/]modules[\\/](?:linter|typescript-parser)\.ts$/ },
    handler: (code) =>
      Object.entries(vendored).reduce(
        (text, [file, name]) => text.replace(new RegExp(`["']${name}["']`), `'./vendor/${file}.cjs'`),
        code,
      ),
  },
};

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

const shared = {
  platform: 'node',
  target: 'es2022',
  fixedExtension: false,
  deps: { neverBundle: ['@typescript-eslint/utils'] },
} satisfies UserConfig;
const modules = { index: 'src/index.ts', taxonomy: 'src/exports/taxonomy.ts', ...deferred };
const dts = { entry: [modules.index, modules.taxonomy] };

export default defineConfig([
  // The command line shares its code with the plugin.
  {
    ...shared,
    entry: { ...modules, 'kafka-transactions': 'src/cli/kafka-transactions.ts' },
    format: 'esm',
    plugins: [inlineNodeTypes, deferredLoading('.js'), requiredDependencies, vendoredLoading],
    dts,
    clean: true,
  },
  {
    ...shared,
    entry: modules,
    format: 'cjs',
    plugins: [inlineNodeTypes, deferredLoading('.cjs'), vendoredLoading],
    dts,
    clean: false,
  },
  ...Object.entries(vendored).map(([file, name]): UserConfig => ({
    entry: { [file]: createRequire(import.meta.url).resolve(name) },
    outDir: 'dist/vendor',
    platform: 'node',
    target: 'es2022',
    format: 'cjs',
    deps: { alwaysBundle: [/./], onlyBundle: false },
    outputOptions: { codeSplitting: false },
    plugins: [licences(file)],
    minify: true,
    dts: false,
    report: false,
    clean: false,
  })),
]);
