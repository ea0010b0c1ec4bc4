// Installs the packages of tests/package.json, unless they are newer than their lock file.

import { execSync } from 'node:child_process';
import { statSync } from 'node:fs';

const changedAt = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

if (changedAt('tests/node_modules/.package-lock.json') < changedAt('tests/package-lock.json')) {
  execSync('npm ci --prefix tests --ignore-scripts --include=dev --no-audit --no-fund', { stdio: 'inherit' });
}
