// Starts a broker, runs the tests of this folder against it, and stops it. Arguments go to Vitest, except for
// these:
//
//   --extra-clients   install the clients of scripts/testing/install-broker-clients.ts, and test them
//                     in place of kafkajs and Platformatic 1
//   --newest-clients  the same, with their newest releases
//   --update-docs     write the observed rows into fault-table.md in place of comparing them

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { startBroker } from './harness/broker.ts';
import { missingPrerequisite } from './harness/kafka-jars.ts';

const FLAGS: Readonly<Record<string, NodeJS.ProcessEnv>> = {
  '--extra-clients': { KAFKA_TEST_CLIENTS: 'extra' },
  '--newest-clients': { KAFKA_TEST_CLIENTS: 'extra', KAFKA_TEST_NEWEST: '1' },
  '--update-docs': { KAFKA_TEST_UPDATE_DOCS: '1' },
};

const missing = missingPrerequisite();
if (missing !== undefined) {
  console.error(missing);
  process.exit(1);
}

// Exit handlers stop the broker, and do not run when a signal ends the process.
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => process.exit(1));

const args = process.argv.slice(2);
const root = path.join(import.meta.dirname, '../../..');
if (args.some((arg) => FLAGS[arg]?.['KAFKA_TEST_CLIENTS'])) {
  const install = ['scripts/testing/install-broker-clients.ts'];
  if (args.includes('--newest-clients')) install.push('--newest');
  const { status } = spawnSync(process.execPath, install, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}
const broker = await startBroker();
const env: NodeJS.ProcessEnv = {
  ...process.env,
  KAFKA_TEST_PORT: String(broker.port),
  KAFKAJS_NO_PARTITIONER_WARNING: '1',
  // Every blocking call of librdkafka occupies a thread of the pool.
  UV_THREADPOOL_SIZE: '256',
};
for (const arg of args) Object.assign(env, FLAGS[arg]);

/** Runs Vitest on this folder, and returns its exit code. */
async function runVitest(vitestArgs: readonly string[]): Promise<number> {
  const command = ['node_modules/vitest/vitest.mjs', 'run', '--config=tests/system/broker/vitest.config.ts'];
  const vitest = spawn(process.execPath, [...command, ...vitestArgs], { cwd: root, env, stdio: 'inherit' });
  process.once('exit', () => vitest.kill());
  const [status] = (await once(vitest, 'exit')) as [number | null];
  return status ?? 1;
}

// A file that does not load, or that has no test for these clients, would fail only at the end of a long run.
// Selecting no test finds such files at once.
const collected = env['KAFKA_TEST_CLIENTS']
  ? await runVitest(['--testNamePattern=(?!)', '--reporter=dot'])
  : 0;
const status = collected || (await runVitest(args.filter((arg) => !FLAGS[arg])));
await broker.stop();
process.exit(status);
