// What Platformatic does with calls of one transaction that overlap, as no-parallel-sends describes it.

import type * as Platformatic from '@platformatic/kafka';
import { describe, expect, it } from 'vitest';
import { waitUntil } from '../../harness/wait.ts';
import { clientsOf } from './clients/index.ts';
import { Scenario } from './harness/scenario.ts';

type Start = (calls: readonly (() => Promise<unknown>)[]) => Promise<unknown>;

const together: Start = (calls) => Promise.all(calls.map((call) => call()));
const inTurn: Start = async (calls) => {
  for (const call of calls) await call();
};

describe.concurrent.each(clientsOf('platformatic'))('$name', (client) => {
  async function begin(scenario: Scenario) {
    const { native } = await client.connect(await scenario.startApplication());
    return (native as Platformatic.Producer).beginTransaction();
  }

  it.for([
    { how: 'overlap', start: together, outcome: 'rejected' },
    { how: 'are awaited in turn', start: inTurn, outcome: 'fulfilled' },
  ])('sends to two topics that $how are $outcome', ({ start, outcome }) =>
    Scenario.run({}, async (scenario) => {
      const transaction = await begin(scenario);
      const sends = ['orders', 'payments'].map(
        (topic) => () =>
          transaction.send({ messages: [{ topic: scenario.name(topic), value: Buffer.from('a') }] }),
      );
      const [result] = await Promise.allSettled([start(sends)]);

      expect(result.status).toBe(outcome);
    }),
  );

  it.for([
    { how: 'overlap', start: together, position: 1 },
    { how: 'are awaited in turn', start: inTurn, position: 3 },
  ])('three calls of addOffset that $how commit the position $position', ({ start, position }) =>
    Scenario.run({}, async (scenario) => {
      const transaction = await begin(scenario);
      const topic = scenario.name('payments');
      const consumer = { groupId: topic, generationId: -1, memberId: '', coordinatorId: 1 };
      await transaction.addConsumer(consumer as never);
      const messages = [0n, 1n, 2n].map((offset) => ({
        topic,
        partition: 0,
        offset,
        metadata: { consumer },
      }));
      await start(messages.map((message) => () => transaction.addOffset(message as never)));
      await transaction.commit();
      const committed = () => scenario.cluster.committedOffset(topic, topic);
      await waitUntil('the offset is visible', async () => (await committed()) > 0);

      expect(await committed()).toBe(position);
    }),
  );
});
