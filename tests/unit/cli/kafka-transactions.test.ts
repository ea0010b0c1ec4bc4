/* The built command, when its output cannot be written. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../harness/temporary-project.ts';

const CLI = path.join(import.meta.dirname, '../../../dist/kafka-transactions.js');

it.runIf(existsSync('/dev/full'))('a full disk is an error with one line', () => {
  const full = openSync('/dev/full', 'w');
  const { status, stderr } = spawnSync(process.execPath, [CLI, 'rule'], {
    stdio: ['ignore', full, 'pipe'],
    encoding: 'utf8',
  });
  closeSync(full);

  expect([status, stderr]).toEqual([
    2,
    'kafka-transactions: Cannot write to standard output: ENOSPC: no space left on device, write\n',
  ]);
});

it('readers that have gone do not change the exit code', async () => {
  const child = spawn(process.execPath, [CLI, 'check', '--format', 'sarif'], {
    cwd: project({ 'a.js': '' }),
  });
  child.stdout.destroy();
  child.stderr.destroy();

  expect(await once(child, 'exit')).toEqual([0, null]);
});
