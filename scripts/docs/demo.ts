// Runs `check` on the example applications, and shows what `--fix` would change. They have mistakes on purpose.

import { spawnSync } from 'node:child_process';
import { root } from '../root.js';

for (const options of [[], ['--diff']]) {
  const args = ['check', ...options, 'examples/order-service', 'examples/enrichment-pipeline'];
  console.log(`\n$ kafka-transactions ${args.join(' ')}\n`);
  const { status } = spawnSync(process.execPath, ['dist/kafka-transactions.js', ...args], {
    cwd: root,
    stdio: 'inherit',
  });
  if (status !== 1) process.exitCode = 1;
}
