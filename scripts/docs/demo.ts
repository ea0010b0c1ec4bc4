// Runs `check` on the example applications, and shows what `--fix` would change. They have mistakes on
// purpose.

import { spawnSync } from 'node:child_process';
import { root } from '../root.ts';

const SERVICES = ['examples/order-service', 'examples/enrichment-pipeline'];

for (const options of [
  ['examples/kafkajs'],
  ['examples/three-mistakes'],
  ['--format', 'concise', ...SERVICES],
  ['--diff', ...SERVICES],
]) {
  if (options.includes('examples/three-mistakes')) {
    console.log('\n# The next example uses the API of wrappers and ports, so its client is "unidentified".');
  }
  const args = ['check', ...options];
  console.log(`\n$ kafka-transactions ${args.join(' ')}\n`);
  const { status } = spawnSync(process.execPath, ['dist/kafka-transactions.js', ...args], {
    cwd: root,
    // The notes of `--diff` would repeat those of the run before.
    stdio: ['ignore', 'inherit', options.includes('--diff') ? 'ignore' : 'inherit'],
  });
  if (status !== 1) process.exitCode = 1;
}
