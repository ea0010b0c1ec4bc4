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

/**
 * Makes the engine a file of its own that is loaded when the first file needs it. Rules are synchronous, so it is loaded by `require`,
 * which also takes ES modules in all supported versions of Node.js.
 */
const lazyCore = (file: string): Rolldown.Plugin => ({
  name: 'lazy-core',
  load: {
    filter: { id: /analysis[\\/]load-core\.ts$/ },
    handler: () =>
      `import { createRequire } from 'node:module';
      let core;
      export const loadCore = () => (core ??= createRequire(import.meta.url)('./${file}'));`,
  },
});

const shared = {
  platform: 'node',
  target: 'es2022',
  fixedExtension: false,
  deps: { neverBundle: ['@typescript-eslint/utils'] },
} satisfies UserConfig;
const modules = { index: 'src/index.ts', taxonomy: 'src/exports/taxonomy.ts', core: 'src/analysis/core.ts' };
const dts = { entry: [modules.index, modules.taxonomy] };

export default defineConfig([
  // The command line shares its code with the plugin.
  {
    ...shared,
    entry: { ...modules, 'kafka-transactions': 'src/cli/kafka-transactions.ts' },
    format: 'esm',
    plugins: [inlineNodeTypes, lazyCore('core.js')],
    dts,
    clean: true,
  },
  {
    ...shared,
    entry: modules,
    format: 'cjs',
    plugins: [inlineNodeTypes, lazyCore('core.cjs')],
    dts,
    clean: false,
  },
]);
