// The group's coordinator restarts in order, while the consumers have no input. librdkafka then blocks in the
// next `sendOffsets`, so the programs run as processes of their own, with the clients' default settings.
// It takes minutes, and runs only with PROVE=all.

import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RUNNER_SPECIFIER, runnerSource, type RunnerClient } from '../../harness/runner/runners.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { signal, waitUntil } from '../../harness/wait.ts';
import { CORRECT_PROGRAMS, printedProgram } from './correct-programs.ts';
import { startBrokers, type Broker } from './harness/broker.ts';
import { Cluster } from './harness/cluster.ts';
import { superviseProcess } from './harness/process.ts';
import { HOST } from './harness/proxy.ts';
import { Scenario } from './harness/scenario.ts';

const RESUMES_WITHIN_MS = 120_000;

const consumers = CORRECT_PROGRAMS.filter(({ carriesOffsets }) => carriesOffsets);

/** Makes broker 2 the coordinator of all groups, with broker 1 ready to take over. */
async function moveCoordinator(port: number): Promise<void> {
  const cluster = new Cluster(port);
  await cluster.assignReplicas('__consumer_offsets', 0, [2]);
  await cluster.assignReplicas('__consumer_offsets', 0, [2, 1]);
}

describe.runIf(IS_EXHAUSTIVE).concurrent.each([
  ['the only broker', 1],
  ['one of two brokers', 2],
] as const)('a consumer resumes and commits each record once if %s restarts', (_brokers, count) => {
  const cases = consumers.map((consumer) => ({ ...consumer, isIdle: signal() }));
  let brokers: Broker[];
  let restarted: Promise<void>;

  async function restartCoordinator(): Promise<void> {
    await Promise.all(cases.map(({ isIdle }) => isIdle.done));
    const coordinator = brokers.at(-1) as Broker;
    await coordinator.kill('SIGTERM');
    await coordinator.start();
    // While a client still reconnects, librdkafka looks for the coordinator again, and does not block.
    await sleep(15_000);
  }

  beforeAll(async () => {
    brokers = await startBrokers(count);
    if (count === 2) await moveCoordinator((brokers[0] as Broker).port);
    restarted = restartCoordinator();
  });

  afterAll(async () => {
    await restarted;
    await Promise.all(brokers.map((broker) => broker.stop()));
  });

  it.for(cases.map((one) => [one.name, one] as const))('%s', async ([, testCase], { annotate }) => {
    const { client, program, isIdle } = testCase;
    const { port } = brokers[0] as Broker;
    const files = {
      'package.json': '{ "type": "module" }',
      'main.js': `${await printedProgram(client, program.code, 'js')}\nawait run();`,
      [RUNNER_SPECIFIER]: await printedProgram(client, runnerSource(client.profile as RunnerClient), 'js'),
    };

    await Scenario.run({ output: 'payments', port }, async (scenario) => {
      const { cluster } = scenario;
      const [input, group] = [scenario.name('orders'), scenario.name('payments')];
      const application = await scenario.startApplication();
      // The proxy would accept connections while the broker is down.
      application.address = `${HOST}:${port}`;
      const consumer = superviseProcess(application, 'main.js', files, { UV_THREADPOOL_SIZE: undefined });
      const untilCommitted = (offset: number): Promise<void> =>
        waitUntil(`offset ${offset} is committed`, async () => {
          return (await cluster.committedOffset(group, input)) === offset;
        }).catch((cause: unknown) => {
          throw new Error(`The consumer has stalled before offset ${offset}.\n${consumer.log()}`, { cause });
        });

      await cluster.write(input, ['a', 'b']);
      await untilCommitted(2);
      isIdle.fire();
      await restarted;

      const start = Date.now();
      await cluster.write(input, ['c', 'd']);
      await untilCommitted(4);
      const pause = Date.now() - start;
      await annotate(`Resumed after ${pause} ms. Exit codes: ${JSON.stringify(consumer.exitCodes)}`);

      expect(await scenario.delivered(), consumer.log()).toEqual(['a', 'b', 'c', 'd']);
      expect(pause, consumer.log()).toBeLessThan(RESUMES_WITHIN_MS);
    }).finally(isIdle.fire);
  });
});
