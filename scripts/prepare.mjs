// The `prepare` script. It runs after `npm ci` and `npm install` in a clone, before `npm pack`, and when the package is installed from git.

import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

const { npm_command: command, INIT_CWD, _PACOTE_NO_PREPARE_ } = process.env;

/** @param {string} line */
const run = (line) => execSync(line, { stdio: ['ignore', process.stderr, process.stderr] });

const isStartedHere = resolve(INIT_CWD ?? '.') === process.cwd();
// For an install from git, npm first installs the clone's dependencies, with this variable set, and then runs this script again.
const isFirstOfTwoRuns = _PACOTE_NO_PREPARE_ !== undefined && isStartedHere;
// npm 10 runs this script even for `npm pack --ignore-scripts`.
const isUnwanted = command === 'pack' && process.env['npm_config_ignore_scripts'] === 'true';

if (!isFirstOfTwoRuns && !isUnwanted) {
  // `npm pack` in a fresh clone, or a global install from git, as by pre-commit 4. The flags undo what such a command passes down.
  if (!existsSync('node_modules/tsdown'))
    run(
      'npm ci --no-global --location=project --prefix . --ignore-scripts --include=dev --no-dry-run --no-audit --no-fund',
    );
  run('npm run build --no-global');

  // pnpm, Yarn and pre-commit 3 run `npm install` in their clone, so that command only restores the links that it has removed.
  const isDevelopment = command === 'ci' || (command === 'install' && existsSync('dev/node_modules'));
  if (isStartedHere && isDevelopment) run('npm run dev-packages');
}
