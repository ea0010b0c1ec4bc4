import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { FIXABLE } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';

const CLI = path.join(import.meta.dirname, '../../../../dist/kafka-transactions.js');

/** Sends a signal to the process when a temporary file is about to be renamed. */
const INTERRUPTION = `const fs = require('node:fs');
const { renameSync } = fs;
fs.renameSync = (...paths) => {
  process.kill(process.pid, 'SIGINT');
  renameSync(...paths);
};`;

it.skipIf(process.platform === 'win32')('an interrupted fix leaves no temporary file', () => {
  const cwd = project({ 'a.js': FIXABLE, 'interruption.cjs': INTERRUPTION });
  const args = ['--require', './interruption.cjs', CLI, 'check', '--fix', 'a.js'];

  expect(spawnSync(process.execPath, args, { cwd }).signal).toBe('SIGINT');
  expect(readdirSync(cwd).filter((name) => name.endsWith('.tmp'))).toEqual([]);
});
