// The `prepare` script. It runs after `npm ci` and `npm install` in a clone, before `npm pack`, and when the
// package is installed from git. It is JavaScript because it may run before anything is installed.

import '../esm/node-version.js';
import { execSync, spawn } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const run = (line) => execSync(line, { stdio: ['ignore', process.stderr, process.stderr] });

/** For an install from git, npm runs this script twice in one clone. */
function isBuilt() {
  // The build writes this file last.
  const builtAt = statSync('dist/rule-metadata.json', { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const sources = ['src', 'esm', 'runners', 'docs/recipes', 'scripts/build'].flatMap((folder) =>
    readdirSync(folder, { recursive: true }).map((name) => join(folder, name)),
  );
  return [...sources, 'package.json', 'package-lock.json', 'tsdown.config.ts'].every(
    (file) => statSync(file).mtimeMs < builtAt,
  );
}

// When a user's `npm ci` builds this package from git, npm's prefix is the user's project and not this clone.
const isContributorInstall =
  process.env.npm_command === 'ci' && process.env.npm_config_local_prefix === process.cwd();

// The build does not wait for the test packages.
if (isContributorInstall) {
  spawn('npm run test:install', { shell: true, stdio: ['ignore', process.stderr, process.stderr] }).on(
    'exit',
    (status) => {
      if (status !== 0) process.exitCode = 1;
    },
  );
}

if (!isBuilt()) {
  // `npm pack` in a fresh clone, or a global install from git, as by pre-commit 4. The flags undo what such a
  // command passes down.
  if (!existsSync('node_modules/tsdown')) {
    run(
      'npm ci --no-global --location=project --prefix . --ignore-scripts --include=dev --no-dry-run --no-audit --no-fund',
    );
  }
  run('npm run build --no-global');
}
