#!/usr/bin/env node
// The package's `bin`. It is outside dist, so that the command exists even if an install has skipped the
// build. Otherwise npx would look for it in the registry.

import { existsSync } from 'node:fs';

const command = new URL('../dist/kafka-transactions.js', import.meta.url);

if (existsSync(command)) {
  await import(command.href);
} else {
  process.stderr.write(
    'kafka-transactions: the package was installed from git without being built, so run `npm ci` with ' +
      '`--ignore-scripts=false`, or install a tarball (see docs/integrations.md in the package).\n',
  );
  process.exitCode = 2;
}
