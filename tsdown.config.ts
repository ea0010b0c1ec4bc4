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

const shared = {
  platform: 'node',
  target: 'es2022',
  fixedExtension: false,
  deps: { neverBundle: ['@typescript-eslint/utils'] },
  plugins: [inlineNodeTypes],
} satisfies UserConfig;
const modules = { index: 'src/index.ts', taxonomy: 'src/taxonomy-table.ts' };

export default defineConfig([
  // The command line shares its code with the plugin.
  {
    ...shared,
    entry: { ...modules, 'kafka-transactions': 'src/cli/kafka-transactions.ts' },
    format: 'esm',
    dts: true,
    clean: true,
  },
  { ...shared, entry: modules, format: 'cjs', dts: true, clean: false },
]);
