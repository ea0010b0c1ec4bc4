import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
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

const PARSER = 'typescript-parser';

/** Makes src/modules/typescript-parser.ts load the bundled parser. */
const bundledParser: Rolldown.Plugin = {
  name: 'bundled-parser',
  transform: {
    filter: { id: /[\\/]modules[\\/]typescript-parser\.ts$/ },
    handler: (code) => code.replace(/["']@typescript-eslint\/parser["']/, `'./vendor/${PARSER}.cjs'`),
  },
};

/** Writes the licences of the packages in a bundle beside it. */
const licences: Rolldown.Plugin = {
  name: 'licences',
  generateBundle() {
    const folders = [...this.getModuleIds()].flatMap(
      (id) => /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? [],
    );
    const texts = [...new Set(folders)].sort().flatMap((folder) => {
      const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
      const { name, version } = JSON.parse(read('package.json')) as { name: string; version: string };
      const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|thirdpartynotice)/i.test(file));
      if (files.length === 0) this.error(`${name} is bundled, but has no licence file.`);
      return [`===== ${name} ${version} =====`, ...files.map(read)];
    });
    this.emitFile({ type: 'asset', fileName: 'LICENSES.txt', source: texts.join('\n\n') });
  },
};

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
    plugins: [inlineNodeTypes, deferredLoading('.js'), bundledParser],
    dts,
    clean: true,
  },
  {
    ...shared,
    entry: modules,
    format: 'cjs',
    plugins: [inlineNodeTypes, deferredLoading('.cjs'), bundledParser],
    dts,
    clean: false,
  },
  // typescript-eslint's parser with its own TypeScript. As dependencies, the two would have to agree with the project's versions, and a
  // package manager would add TypeScript to projects that have none.
  {
    entry: { [PARSER]: fileURLToPath(import.meta.resolve('@typescript-eslint/parser')) },
    outDir: 'dist/vendor',
    platform: 'node',
    target: 'es2022',
    format: 'cjs',
    deps: { alwaysBundle: [/./], onlyBundle: false },
    outputOptions: { codeSplitting: false },
    plugins: [licences],
    minify: true,
    dts: false,
    report: false,
    clean: false,
  },
]);
