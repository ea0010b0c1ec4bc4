import tests from './tests/package.json' with { type: 'json' };

export default {
  entry: [
    'src/taxonomy-exports.ts',
    'runners/*.ts',
    'tests/**/*.test.ts',
    'tests/system/broker/*.broker.ts',
    'tests/system/cluster/{run,service}.ts',
    'tests/unit/taxonomy/changed-row.ts',
    'tests/corpus/programs/**/*.{js,cjs,mjs,ts}',
    'scripts/bench/*-process.ts',
    'scripts/build/typescript-parser.mjs',
    'scripts/compare/*.mjs',
    'tests/system/hosts/print-reports.mjs',
    'scripts/testing/install-broker-clients.ts',
    'src/deferred.ts',
    '.eslint-doc-generatorrc.js',
    'examples/*/src/**/*.{js,ts}',
    'examples/monorepo/packages/*/src/**/*.ts',
    'tests/corpus/fixtures/typed/**/*.ts',
  ],
  project: ['src/**/*.ts', 'tests/**/*.ts', 'scripts/**/*.{ts,mjs}', 'examples/**/*.{js,ts}'],
  vitest: {
    config: [
      'vitest.config.ts',
      'tests/system/broker/vitest.config.ts',
      'tests/harness/configs/*.vitest.config.ts',
    ],
  },
  ignore: [
    'tests/corpus/programs/**',
    'tests/corpus/fixtures/*services/**',
    'tests/corpus/fixtures/pairs/**',
    'tests/corpus/fixtures/projects/**',
    'tests/corpus/fixtures/scratch/**',
    'examples/setups/**',
    'examples/ci/**',
  ],
  // tests/ has its own manifest, but is not a workspace: an install from git would fetch its packages.
  ignoreDependencies: [...Object.keys(tests.devDependencies), 'mdast', 'ajv'],
  ignoreBinaries: ['java', 'javac', 'mvn', 'nodejs', 'patch'],
  ignoreExportsUsedInFile: true,
};
