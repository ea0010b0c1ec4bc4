// Runs the tests of tests/unit/clients, which compare each profile with its package, against the newest
// release of each client. The tests are copied beside those releases, into .cache/newest-clients. Nothing is
// compiled.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root.ts';

const PACKAGES = [
  'kafkajs',
  '@confluentinc/kafka-javascript',
  'node-rdkafka',
  '@platformatic/kafka',
  '@nestjs/microservices',
];

const folder = path.join(root, '.cache', 'newest-clients');

function run(command: string, args: string[], cwd: string): void {
  const { error, status } = spawnSync(command, args, { cwd, stdio: 'inherit' });
  if (error) console.error(error.message);
  if (status !== 0) process.exit(status ?? 1);
}

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
const newest = PACKAGES.map((name) => `${name}@latest`);
run('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', ...newest], folder);
run('npm', ['ls', '--depth=0'], folder);

symlinkSync(path.join(root, 'src'), path.join(folder, 'src'), 'junction');
for (const tests of ['tests/unit/clients', 'tests/harness']) {
  cpSync(path.join(root, tests), path.join(folder, tests), { recursive: true });
}
const vitest = [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--config=tests/harness/configs/newest-clients.vitest.config.ts',
];
run(process.execPath, [...vitest, ...process.argv.slice(2)], root);
