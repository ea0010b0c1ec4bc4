import { defineConfig, type Rolldown, type UserConfig } from 'tsdown';

/**
 * Writes `'Identifier'` for `AST_NODE_TYPES.Identifier`, which is its value. The enum is a dependency's, so the bundler does not, and a
 * switch over a node's type would look up a property for each case that it passes. Without the enums nothing of that dependency is
 * loaded before it is needed.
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
