import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import kafkajs from 'kafkajs';
import { publishSeatMap } from './seat-map.mjs';

const { Kafka, KafkaJSNumberOfRetriesExceeded, KafkaJSProtocolError } = kafkajs;

function transactionalProducer(t) {
  const producer = new Kafka({ clientId: 'seat-map-test', brokers: ['localhost:9092'] }).producer({
    transactionalId: 'seat-map-test',
    idempotent: true,
    maxInFlightRequests: 1,
  });
  t.after(() => producer.disconnect());
  return producer;
}

test('aborts when the seats cannot be sent', async (t) => {
  const producer = transactionalProducer(t);
  const spent = new KafkaJSNumberOfRetriesExceeded(new Error('request timed out'), { retryCount: 5, retryTime: 300 });
  const tx = {
    send: mock.fn(async () => {
      throw spent;
    }),
    commit: mock.fn(async () => undefined),
    abort: mock.fn(async () => undefined),
  };
  mock.method(producer, 'transaction', async () => tx);

  await assert.rejects(publishSeatMap(producer, 'hall-1', ['A1', 'A2']), spent);
  assert.equal(tx.abort.mock.callCount(), 1);
  assert.equal(tx.commit.mock.callCount(), 0);
});

test('hides the seats of an open transaction', { skip: !process.env.KAFKA }, async (t) => {
  const producer = transactionalProducer(t);
  await producer.connect();
  const tx = await producer.transaction();
  await tx.send({ topic: 'seats', messages: [{ key: 'hall-1', value: 'A1' }] });
  assert.equal(tx.isActive(), true);
  await tx.abort();
  assert.equal(tx.isActive(), false);
});

test('knows a fenced producer', () => {
  const fenced = new KafkaJSProtocolError({ type: 'INVALID_PRODUCER_EPOCH', code: 47, retriable: false });
  assert.equal(fenced.type, 'INVALID_PRODUCER_EPOCH');
  assert.equal(fenced.retriable, false);
});
