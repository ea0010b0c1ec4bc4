// A kafkajs consumer emits CRASH only after it has run the fetched batches of its other partitions. An exit
// in that listener therefore comes too late to keep them from the broken producer, even without retries.

import { describe, expect, it } from 'vitest';
import type { TestClient } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { FAULTS, inject } from './harness/faults.ts';
import { Scenario } from './harness/scenario.ts';
import { supervise } from './harness/workloads.ts';

const consumerWith = (afterAbort: string): string => `
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'payments-0', idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: 'payments', retry: { retries: 0 } });

async function eachMessage({ topic, partition, message }) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'payments', messages: [{ value: message.value }] });
    const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }];
    await transaction.sendOffsets({ consumerGroupId: 'payments', topics: [{ topic, partitions }] });
  } catch (error) {
    await transaction.abort().catch(console.warn);
    ${afterAbort}
    throw error;
  }
  await transaction.commit();
}

export async function run() {
  await producer.connect();
  await (await producer.transaction()).abort();
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage });
}`;

/** The output for the inputs a and b, on two partitions, once the offsets of both are committed. */
const outputOf = (client: TestClient, code: string): Promise<string[]> =>
  Scenario.run({ output: 'payments', inputPartitions: 2 }, async (scenario) => {
    await scenario.cluster.write(scenario.name('orders'), ['a'], 0);
    await scenario.cluster.write(scenario.name('orders'), ['b'], 1);
    const injection = await inject(scenario, FAULTS.produceLost);
    await supervise(scenario, client, { language: 'js', code })(2, injection);

    expect(scenario.calls).toContainEqual(expect.objectContaining({ operation: 'send', failed: true }));
    return (await scenario.delivered()).sort();
  });

// A stall of the machine can fail the second transaction too, and so hide the loss.
const MAY_STALL = { retry: 2 };

describe.runIf(clientsOf('kafkajs').length > 0)('on a real broker', () => {
  describe.concurrent.each(clientsOf('kafkajs'))('$name, after a lost produce response', (client) => {
    it("a consumer that exits on CRASH loses the other partition's record", MAY_STALL, async () => {
      expect(await outputOf(client, consumerWith(''))).toHaveLength(1);
    });

    it('a consumer that exits in its handler delivers both records once', async () => {
      expect(await outputOf(client, consumerWith('process.exit(1);'))).toEqual(['a', 'b']);
    });
  });
});
