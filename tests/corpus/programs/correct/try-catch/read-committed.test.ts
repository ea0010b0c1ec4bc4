import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Kafka, type Producer } from 'kafkajs';
import { readTopic } from './read-topic';

const kafka = new Kafka({ clientId: 'it', brokers: [process.env.KAFKA_TEST_BROKER ?? 'localhost:29092'] });

describe('read-topic', () => {
  let producer: Producer;
  let topic: string;

  beforeEach(async ({ task }) => {
    topic = `it.${task.id}`;
    producer = kafka.producer({
      transactionalId: `it-${task.id}`,
      idempotent: true,
      maxInFlightRequests: 1,
    });
    await producer.connect();
  });

  afterEach(async () => {
    await producer.disconnect();
  });

  it('shows what was committed', async () => {
    const tx = await producer.transaction();
    await tx.send({ topic, messages: [{ value: 'one' }, { value: 'two' }] });
    await tx.commit();

    await expect(readTopic(kafka, topic)).resolves.toEqual(['one', 'two']);
  });

  it('hides what was aborted', async () => {
    const tx = await producer.transaction();
    await tx.send({ topic, messages: [{ value: 'one' }] });
    await tx.abort();

    await expect(readTopic(kafka, topic)).resolves.toEqual([]);
  });

  it('refuses a second transaction beside an open one', async () => {
    const tx = await producer.transaction();
    await expect(producer.transaction()).rejects.toThrow(/already an ongoing transaction/);
    await tx.abort();
  });
});
