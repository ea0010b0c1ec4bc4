// Runs the runners on three brokers while leaders move and brokers fail, and lets Apache's Java consumer say
// what was committed.
//
// It first moves the partition leaders six times. It then kills a leader, kills the coordinator and shuts
// down the next coordinator. After each part, it fails if a record is lost or duplicated, an aborted one is
// committed, a call is committed in part, or a process does not exit.
//
//   --runners FOLDER   test the files FOLDER/CLIENT/transaction-runner.ts, such as edited runners

import { execFile } from 'node:child_process';
import path from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { startBrokers, type Broker } from '../broker/harness/broker.ts';
import { Cluster } from '../broker/harness/cluster.ts';
import { kafkaClassPath, missingPrerequisite } from '../broker/harness/kafka-jars.ts';
import { HOST } from '../broker/harness/proxy.ts';
import { waitUntil } from '../../harness/wait.ts';
import { runnerFile, type RunnerClient } from '../../harness/runner/runners.ts';
import { CLIENTS, type ClientName } from './clients.ts';
import { startService } from './running-service.ts';

/** Disturbs the cluster. `progress` resolves when every service has committed again. */
type Disturbance = (topic: string, progress: () => Promise<unknown>) => Promise<void>;

const { runners } = parseArgs({ options: { runners: { type: 'string' } } }).values;
const fileOf = (client: RunnerClient): string =>
  runners === undefined ? runnerFile(client) : path.resolve(runners, client, 'transaction-runner.ts');

const missing = missingPrerequisite();
if (missing !== undefined) {
  console.error(missing);
  process.exit(1);
}

// Exit handlers stop the brokers and the services, and do not run when a signal ends the process.
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => process.exit(1));
// One for each broker and service.
process.setMaxListeners(20);
process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';

console.log('Starting three brokers');
const brokers = await startBrokers(3);
const addresses = brokers.map(({ port }) => `${HOST}:${port}`);
const cluster = new Cluster((brokers[0] as Broker).port);

/** It has one partition here, whose leader is the coordinator of all transactions. */
const TRANSACTION_LOG = '__transaction_state';

const moveLeaders: Disturbance = async (topic, progress) => {
  for (const partition of [0, 1, 2, 0, 1, 2]) {
    console.log(`Moving the leader of partition ${partition}`);
    await cluster.moveLeader(topic, partition, [1, 2, 3]);
    await progress();
  }
};

const restartBrokers: Disturbance = async (topic, progress) => {
  const leadersOf = async (name: string): Promise<number[]> =>
    (await cluster.partitionsOf(name)).map(({ leader }) => leader);
  for (const [role, signal] of [
    ['leader', 'SIGKILL'],
    ['coordinator', 'SIGKILL'],
    ['coordinator', 'SIGTERM'],
  ] as const) {
    const [coordinator] = await leadersOf(TRANSACTION_LOG);
    const id =
      role === 'coordinator' ? coordinator : (await leadersOf(topic)).find((one) => one !== coordinator);
    const broker = brokers[(id ?? 0) - 1];
    if (!broker) throw new Error(`The cluster has no ${role} to stop`);
    console.log(`Stopping a ${role} with ${signal}`);
    await broker.kill(signal);
    await progress();
    await broker.start();
    for (const name of [topic, TRANSACTION_LOG]) {
      await waitUntil(`${name} is replicated`, async () =>
        (await cluster.partitionsOf(name)).every(({ isr }) => isr.length === 3),
      );
    }
    await progress();
  }
};

async function committedCopies(topic: string, ids: readonly string[]): Promise<Map<string, number>> {
  const source = path.join(import.meta.dirname, 'ReadCommitted.java');
  const args = ['-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), source, addresses.join(), topic, ...ids];
  const { stdout } = await promisify(execFile)('java', args, { maxBuffer: Infinity, timeout: 300_000 });
  const copies = new Map<string, number>();
  for (const value of stdout.split('\n')) copies.set(value, (copies.get(value) ?? 0) + 1);
  return copies;
}

async function survives(topic: string, names: readonly ClientName[], disturb: Disturbance): Promise<boolean> {
  await cluster.createTopics([{ topic, numPartitions: 3, replicationFactor: 3 }]);
  const services = names.map((name) =>
    startService({ name, brokers: addresses, topic, file: fileOf(CLIENTS[name].runner) }),
  );
  const progress = () => Promise.all(services.map((service) => service.progress()));
  await progress();
  await disturb(topic, progress);
  await Promise.all(services.map((service) => service.stop()));
  const copies = await committedCopies(topic, names);
  const results = services.map((service) => ({ name: service.name, ...service.judge(copies) }));
  console.table(
    Object.fromEntries(results.map(({ name, calls, faults }) => [name, { ...calls, ...faults }])),
  );
  return results.every(({ faults }) => Object.values(faults).every((count) => count === 0));
}

const names = Object.keys(CLIENTS) as ClientName[];
const hasPassed = [
  await survives('moves', names, moveLeaders),
  // Version 1 can throw an uncaught error when its coordinator leaves during a transaction.
  await survives(
    'restarts',
    names.filter((name) => name !== 'platformatic-1'),
    restartBrokers,
  ),
].every(Boolean);
console.log(hasPassed ? 'Passed' : 'Failed: every column from "lost" on must be 0');
await Promise.all(brokers.map((broker) => broker.stop()));
process.exit(hasPassed ? 0 : 1);
