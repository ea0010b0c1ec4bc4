// Runs the built `check` in a repository, and prints the cost of the whole process in place of the reports.

import { readFileSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { cpuTime, peakMemory } from './measure.ts';

const {
  cwd,
  build = '../..',
  args = [],
} = JSON.parse(readFileSync(0, 'utf8')) as { cwd: string; build?: string; args?: string[] };

process.chdir(cwd);
process.argv.splice(2, Infinity, 'check', ...args);
for (const stream of [process.stdout, process.stderr]) stream.write = () => true;
process.on('exit', (status) => {
  // 1 means that something was reported.
  if (status === 1) process.exitCode = 0;
  writeSync(1, JSON.stringify({ time: cpuTime(), elapsed: performance.now(), memory: peakMemory() }));
});
createRequire(import.meta.url)(`${build}/dist/kafka-transactions.js`);
