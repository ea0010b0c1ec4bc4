// Type-checks every project of the repository, and continues after errors.
//
// The compiler is TypeScript 7, which takes a seventh of the time. typescript-eslint and the build need the
// API of TypeScript 6, so both are installed, and `tsc` could be either: this one is called by its path.

import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { root } from '../root.ts';

const PROJECTS = [
  '.',
  'runners',
  'examples/order-service',
  'examples/enrichment-pipeline',
  'examples/monorepo',
  'examples/setups/typescript',
  'examples/setups/typescript-typed',
  'tests/corpus/fixtures/typed',
];

/** The set-ups do not extend the root's configuration, which has these too. */
const TYPE_ROOTS = 'node_modules/@types,tests/node_modules';

const tsc = join(
  dirname(createRequire(join(root, 'tests/package.json')).resolve('typescript7/package.json')),
  'bin/tsc',
);

for (const project of PROJECTS) {
  const { status } = spawnSync(
    process.execPath,
    [tsc, '--noEmit', '--typeRoots', TYPE_ROOTS, '-p', project],
    {
      cwd: root,
      stdio: 'inherit',
    },
  );
  if (status !== 0) process.exitCode = 1;
}
