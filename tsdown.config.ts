import { execFileSync } from 'node:child_process';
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

/** The metadata of the rules as JSON. ESLint reads it before it lints any file. */
const ruleMetadata = execFileSync(
  process.execPath,
  [
    '--import=@oxc-node/core/register',
    '--eval',
    "import('./src/rules/load-rules.ts').then((rules) => console.log(JSON.stringify(rules.RULE_METADATA)))",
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
    plugins: [inlineNodeTypes, deferredLoading('.js')],
    dts,
    clean: true,
  },
  {
    ...shared,
    entry: modules,
    format: 'cjs',
    plugins: [inlineNodeTypes, deferredLoading('.cjs')],
    dts,
    clean: false,
  },
]);
