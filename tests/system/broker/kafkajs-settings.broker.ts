// Why valid-transactional-producer asks for neither of the settings in kafkajs's documentation.

import type kafkajs from 'kafkajs';
import { describe, expect, it } from 'vitest';
import { clientsOf } from './clients/index.ts';
import { FAULTS, inject } from './harness/faults.ts';
import { Scenario } from './harness/scenario.ts';

const VALUES = ['a', 'b', 'c'];

/** Sends each value to `sender`. The broker writes each, and its first response is lost. */
async function sendWithLostResponses(
  scenario: Scenario,
  sender: Pick<kafkajs.Producer, 'send'>,
): Promise<void> {
  for (const value of VALUES) {
    let requests = 0;
    scenario.intercept = (api) =>
      api === 'Produce' && ++requests === 1 ? { kind: 'lose-response' } : undefined;
    await sender.send({ topic: scenario.outputTopic, messages: [{ key: value, value }] });

    expect(requests).toBeGreaterThan(1);
  }
}

describe.concurrent.each(clientsOf('kafkajs'))('$name, after a lost response', { retry: 2 }, (client) => {
  async function connect(scenario: Scenario, settings: kafkajs.ProducerConfig): Promise<kafkajs.Producer> {
    const application = await scenario.startApplication();
    const { Kafka } = client.moduleFor(application) as typeof kafkajs;
    const producer = new Kafka({ brokers: [application.address] }).producer(settings);
    await producer.connect();
    return producer;
  }

  it.for([{}, { idempotent: false, maxInFlightRequests: 5 }, { idempotent: true, maxInFlightRequests: 1 }])(
    'commits each record that has a key once with %j',
    (settings) =>
      Scenario.run({ partitions: 2 }, async (scenario) => {
        const producer = await connect(scenario, { ...settings, transactionalId: scenario.name('orders-0') });
        const transaction = await producer.transaction();
        await sendWithLostResponses(scenario, transaction);
        await transaction.commit();

        expect((await scenario.delivered()).sort()).toEqual(VALUES);
      }),
  );

  // The retry of `a` goes to the other partition. `b` then reuses its sequence number in the first.
  it('duplicates a record without a key and loses the next, even with those settings', () =>
    Scenario.run({ partitions: 2 }, async (scenario) => {
      const transactionalId = scenario.name('orders-0');
      const producer = await connect(scenario, { idempotent: true, maxInFlightRequests: 1, transactionalId });
      const transaction = await producer.transaction();
      await inject(scenario, FAULTS.produceLostOnce);
      for (const value of VALUES) {
        await transaction.send({ topic: scenario.outputTopic, messages: [{ value }] });
      }
      await transaction.commit();

      expect((await scenario.delivered()).sort()).toEqual(['a', 'a', 'c']);
    }));

  it('duplicates the records outside a transaction, without those settings', () =>
    Scenario.run({}, async (scenario) => {
      await sendWithLostResponses(scenario, await connect(scenario, {}));

      expect(await scenario.delivered()).toEqual(VALUES.flatMap((value) => [value, value]));
    }));
});
