/* The built command and Node's compile cache, which is in the temporary folder by default. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../harness/temporary-project.ts';

const dist = path.join(import.meta.dirname, '../../../dist');
const CHECK = [path.join(dist, 'kafka-transactions.js'), 'check', 'a.js'];

/** Runs Node.js with a temporary folder, and returns its log of the cache. */
function cacheLogOf(args: string[], temporary: string, env: NodeJS.ProcessEnv = {}): string {
  const { status, stderr } = spawnSync(process.execPath, args, {
    cwd: project({ 'a.js': '' }),
    env: { TMPDIR: temporary, TEMP: temporary, NODE_DEBUG_NATIVE: 'COMPILE_CACHE', ...env },
    encoding: 'utf8',
  });
  expect(status).toBe(0);
  return stderr;
}

it('the second run of the command uses the code that the first has compiled', () => {
  const temporary = project({});
  cacheLogOf(CHECK, temporary);

  expect(cacheLogOf(CHECK, temporary)).toMatch(/cli\.cjs was accepted/);
});

it('the command runs if the cache cannot be written', () => {
  const temporary = project({ 'node-compile-cache': 'a file in the place of the folder' });

  expect(cacheLogOf(CHECK, temporary)).toMatch(/creating cache directory.*not a directory/i);
});

it('NODE_DISABLE_COMPILE_CACHE turns the cache off', () => {
  const temporary = project({});
  cacheLogOf(CHECK, temporary, { NODE_DISABLE_COMPILE_CACHE: '1' });

  expect(readdirSync(temporary)).toEqual([]);
});

it('the plugin leaves the cache to its host', () => {
  const temporary = project({});
  cacheLogOf([path.join(dist, 'index.js')], temporary);

  expect(readdirSync(temporary)).toEqual([]);
});
