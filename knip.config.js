import dev from './dev/package.json' with { type: 'json' };

export default {
  entry: [
    'src/exports/taxonomy.ts',
    'runners/*/transaction-runner.ts',
    'tests/**/*.test.ts',
    'tests/broker/*.broker.ts',
    'tests/programs/**/*.{js,cjs,mjs,ts}',
    'scripts/**/*.mjs',
    'examples/*/src/**/*.{js,ts}',
    'examples/monorepo/packages/*/src/**/*.ts',
    'tests/fixtures/typed/**/*.ts',
  ],
  project: ['src/**/*.ts', 'tests/**/*.ts', 'scripts/**/*.mjs', 'examples/**/*.{js,ts}'],
  vitest: {
    config: ['vitest.config.ts', 'tests/broker/vitest.config.ts', 'tests/mutants.vitest.config.ts'],
  },
  ignore: ['tests/programs/**', 'examples/setups/**', 'examples/ci/**'],
  // They are linked into node_modules, but not listed in package.json.
  ignoreDependencies: [...Object.keys(dev.devDependencies), 'mdast', 'ajv'],
  ignoreBinaries: [
    'java',
    'javac',
    'mvn',
    'attw',
    'changeset',
    'eslint-doc-generator',
    'knip',
    'publint',
    'vitest',
  ],
  ignoreExportsUsedInFile: true,
};
