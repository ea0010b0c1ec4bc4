// Runs `check` on the example applications, and shows what `--fix` would change. They have mistakes on purpose.

import { spawnSync } from 'node:child_process';
import { root } from '../root.js';

for (const options of [[], ['--diff']]) {
  const args = ['check', ...options, 'examples/order-service', 'examples/enrichment-pipeline'];
  console.log(`\n$ kafka-transactions ${args.join(' ')}\n`);
  const { status } = spawnSync(process.execPath, ['dist/kafka-transactions.js', ...args], {
    cwd: root,
    // The notes of `--diff` would repeat those of the first run.
    stdio: ['ignore', 'inherit', options.length > 0 ? 'ignore' : 'inherit'],
  });
  if (status !== 1) process.exitCode = 1;
}
