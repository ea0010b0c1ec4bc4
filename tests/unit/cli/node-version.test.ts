/* The command and the `prepare` script, on a Node.js that is too old. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import semver from 'semver';
import { describe, expect, it } from 'vitest';
import { posingAs, versionOfNodejs } from '../../harness/older-node.ts';
import { project } from '../../harness/temporary-project.ts';

const root = path.join(import.meta.dirname, '../../..');
const CLI = path.join(root, 'bin/kafka-transactions.js');
const { engines } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')) as {
  engines: { node: string };
};
const OLDEST = semver.minVersion(engines.node)?.major ?? NaN;
const TOO_OLD = `${OLDEST - 1}.9.0`;
const NODEJS = versionOfNodejs();

const run = (program: string, args: string[]): SpawnSyncReturns<string> =>
  spawnSync(program, args, { cwd: project({ 'a.js': '' }), encoding: 'utf8' });

function expectRefusal({ status, stdout, stderr }: SpawnSyncReturns<string>, version: string): void {
  expect([status, stdout]).toEqual([2, '']);
  expect(stderr).toMatch(/^kafka-transactions: .*\.\n$/);
  expect(stderr).toContain(`Node.js ${OLDEST} or later`);
  expect(stderr).toContain(`is ${version}`);
  expect(stderr).toMatch(/pre-commit.*language_version/);
}

describe.each([
  ['the command', [CLI, 'check', 'a.js']],
  ['the build of an install', [path.join(root, 'scripts/prepare.mjs')]],
])('%s', (_, args) => {
  it('refuses an older Node.js in one sentence', () => {
    expectRefusal(run(process.execPath, [posingAs(TOO_OLD), ...args]), TOO_OLD);
  });

  // Only a real one shows that nothing before the test of the version needs a newer Node.js.
  it.runIf(NODEJS !== undefined && semver.major(NODEJS) < OLDEST)("refuses the system's `nodejs`", () => {
    expectRefusal(run('nodejs', args), NODEJS ?? '');
  });
});

it.each([`${OLDEST}.0.0`, '100.0.0'])('the command runs on Node.js %s', (version) => {
  expect(run(process.execPath, [posingAs(version), CLI, 'check', 'a.js']).status).toBe(0);
});
