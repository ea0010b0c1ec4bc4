// The runners against what their clients do unasked: overlapping requests, and retries.

import { describe, expect, it } from 'vitest';
import { DIALECTS } from '../../harness/runner/programs.ts';
import { RUNNER_SPECIFIER, type RunnerClient } from '../../harness/runner/runners.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, clientsOf } from './clients/index.ts';
import { delayNextEnd, FAULTS, inject, untilTransactionIs } from './harness/faults.ts';
import { loadProgram } from './harness/program.ts';
import { Scenario } from './harness/scenario.ts';
import { waitUntil } from '../../harness/wait.ts';

type Method = (argument: unknown) => Promise<unknown>;
type Transaction = Readonly<Record<'sendBatch' | 'addConsumer' | 'addOffset', Method>>;

/** Resolves to `committed`, `aborted` or `in-doubt`. */
type Run = (work: (send: Method, transaction: Transaction) => Promise<unknown>) => Promise<string>;

async function startRunner(scenario: Scenario, client: TestClient): Promise<Run> {
  const { head, send } = DIALECTS[client.profile as RunnerClient];
  const code = `${head}
    import { createTransactionRunner } from '${RUNNER_SPECIFIER}';
    const runner = createTransactionRunner(createProducer);
    export const run = (work) => runner
      .run((transaction) => work(async (value) => ${send}, transaction))
      .then(() => 'committed', (error) => error.outcome ?? 'aborted');`;
  const { run } = await loadProgram(await scenario.startApplication(), client, { language: 'js', code });
  return run as Run;
}

const fail = (): Promise<never> => Promise.reject(new Error('The work fails'));

// A stall of the machine adds a time-out of its own; a wrong claim fails every attempt.
describe.concurrent('the runner', { retry: 2 }, () => {
  it.for(CLIENTS)('delivers parallel sends once after a lost response: $name', (client) =>
    Scenario.run({}, async (scenario) => {
      const run = await startRunner(scenario, client);
      await inject(scenario, FAULTS.produceLostOnce);

      expect(await run((send) => Promise.all(['a', 'b', 'c'].map(send)))).toBe('committed');
      expect(await scenario.delivered()).toEqual(['a', 'b', 'c']);
    }),
  );

  it.for(CLIENTS)('does not call work aborted that a delayed commit has committed: $name', (client) =>
    Scenario.run({}, async (scenario) => {
      const run = await startRunner(scenario, client);
      const deliver = delayNextEnd(scenario);
      await run((send) => send('first'));
      const outcome = await run((send) => send('second').then(deliver).then(fail));

      if (clientsOf('confluent', 'rdkafka').includes(client)) expect(outcome).toBe('in-doubt');
      else expect([outcome, (await scenario.delivered()).includes('second')]).toEqual(['aborted', false]);
    }),
  );

  it.for(CLIENTS)('loses nothing to a delayed abort: $name', (client) =>
    Scenario.run({}, async (scenario) => {
      const run = await startRunner(scenario, client);
      const deliver = delayNextEnd(scenario);
      await run((send) =>
        send('first')
          .then(() => untilTransactionIs(scenario, 'Ongoing'))
          .then(fail),
      );

      expect(await run((send) => send('second').then(deliver))).toBe('committed');
      expect(await scenario.delivered()).toEqual(['second']);
    }),
  );

  for (const client of clientsOf('kafkajs')) {
    it.for([
      [['a'], 'committed', ['a']],
      [['a', 'b'], 'aborted', []],
    ] as const)(
      'doubles none of the keyless records %j when kafkajs retries: %s',
      ([values, outcome, delivered]) =>
        Scenario.run({ partitions: 3 }, async (scenario) => {
          const run = await startRunner(scenario, client);
          await inject(scenario, FAULTS.produceLostOnce);
          const topicMessages = values.map((value) => ({
            topic: scenario.outputTopic,
            messages: [{ value }],
          }));

          expect(await run((_, { sendBatch }) => sendBatch({ topicMessages }))).toBe(outcome);
          expect(await scenario.delivered()).toEqual(delivered);
        }),
    );
  }

  it.for(clientsOf('platformatic'))('commits all of parallel offsets: $name', (client) =>
    Scenario.run({ inputPartitions: 3 }, async (scenario) => {
      const run = await startRunner(scenario, client);
      const topic = scenario.name('payments');
      const consumer = { groupId: topic, generationId: -1, memberId: '', coordinatorId: 1 };
      const messages = [0, 1, 2].map((partition) => ({
        topic,
        partition,
        offset: 0n,
        metadata: { consumer },
      }));
      const outcome = await run(async (_, { addConsumer, addOffset }) => {
        await addConsumer(consumer);
        await Promise.all(messages.map(addOffset));
      });
      expect(outcome).toBe('committed');
      const committed = () => scenario.cluster.committedOffset(topic, topic);
      await waitUntil('the offsets are visible', async () => (await committed()) > 0);

      expect(await committed()).toBe(3);
    }),
  );
});
