// Why valid-transactional-producer asks for neither of the settings in kafkajs's documentation.

import type kafkajs from 'kafkajs';
import { describe, expect, it } from 'vitest';
import { clientsOf } from './clients/index.ts';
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
    await sender.send({ topic: scenario.outputTopic, messages: [{ value }] });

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
    'commits each record of a transaction once with %j',
    (settings) =>
      Scenario.run({}, async (scenario) => {
        const producer = await connect(scenario, { ...settings, transactionalId: scenario.name('orders-0') });
        const transaction = await producer.transaction();
        await sendWithLostResponses(scenario, transaction);
        await transaction.commit();

        expect(await scenario.delivered()).toEqual(VALUES);
      }),
  );

  it('duplicates the records outside a transaction, without those settings', () =>
    Scenario.run({}, async (scenario) => {
      await sendWithLostResponses(scenario, await connect(scenario, {}));

      expect(await scenario.delivered()).toEqual(VALUES.flatMap((value) => [value, value]));
    }));
});
