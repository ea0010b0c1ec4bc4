#!/usr/bin/env node
// The command of the hooks in .pre-commit-hooks.yaml: ESLint, with one of the presets and no other configuration.
//
//   kafka-transactions-hook <preset> [ESLint's arguments]
//
// pre-commit packs the repository, which builds it, and installs the package with its dependencies and this folder into an environment
// of its own.

import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';

// pre-commit lists the environment's packages in NODE_PATH, which only require reads.
const plugin = createRequire(import.meta.url).resolve('eslint-plugin-kafka-transactions');
const eslint = createRequire(plugin).resolve('eslint/package.json');

const [preset, ...rest] = process.argv.slice(2);
const { status, error } = spawnSync(
  process.execPath,
  [
    path.join(path.dirname(eslint), 'bin/eslint.js'),
    ...['--config', path.join(import.meta.dirname, 'hook.config.js'), '--no-warn-ignored'],
    ...rest,
  ],
  { stdio: 'inherit', env: { ...process.env, KAFKA_TRANSACTIONS_PRESET: preset } },
);
if (error) throw error;
process.exitCode = status ?? 1;
