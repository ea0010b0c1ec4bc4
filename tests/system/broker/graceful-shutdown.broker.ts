// A consumer's handler fails, starts a shutdown without awaiting it, and returns. The client goes on to the
// next record, whose commit skips the failed one, unless a flag turns that record away.

import { describe, expect, it } from 'vitest';
import type { RunnerClient } from '../../harness/runner/runners.ts';
import { sampleOf } from '../../harness/thoroughness.ts';
import { waitUntil } from '../../harness/wait.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, IS_EXTRA } from './clients/index.ts';
import { withRealPackage } from './correct-programs.ts';
import { startProcess } from './harness/process.ts';
import { Scenario } from './harness/scenario.ts';

const NEXT_OFFSET = '[{ topic, partitions: [{ partition, offset: String(BigInt(offset) + 1n) }] }]';

/** For each client: its `producer` and `consumer`, and the functions that `programOf` calls. */
const CLIENT_CODE: Readonly<Record<RunnerClient, string>> = {
  kafkajs: `import { Kafka } from 'kafkajs';
    const kafka = new Kafka({ brokers: ['localhost:9092'] });
    const producer = kafka.producer({ transactionalId: 'payments-0', idempotent: true, maxInFlightRequests: 1 });
    const consumer = kafka.consumer({ groupId: 'payments', maxWaitTimeInMs: 200 });
    async function begin({ topic, partition, offset, value }) {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'payments', messages: [{ value }] });
      await transaction.sendOffsets({ consumerGroupId: 'payments', topics: ${NEXT_OFFSET} });
      return transaction;
    }
    const disconnect = () => consumer.disconnect();
    async function consume(handle) {
      await producer.connect();
      await (await producer.transaction()).abort();
      await consumer.connect();
      await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
      await consumer.run({ autoCommit: false, eachMessage: (input) => handle({ ...input, ...input.message }) });
    }`,
  confluent: `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['localhost:9092'] } });
    const producer = kafka.producer({ kafkaJS: { transactionalId: 'payments-0' } });
    const consumer = kafka.consumer({ kafkaJS: { groupId: 'payments', autoCommit: false, fromBeginning: true } });
    async function begin({ topic, partition, offset, value }) {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'payments', messages: [{ value }] });
      await transaction.sendOffsets({ consumer, topics: ${NEXT_OFFSET} });
      return transaction;
    }
    const disconnect = () => consumer.disconnect();
    async function consume(handle) {
      await producer.connect();
      await consumer.connect();
      await consumer.subscribe({ topics: ['orders'] });
      await consumer.run({ eachMessage: (input) => handle({ ...input, ...input.message }) });
    }`,
  rdkafka: `import { promisify } from 'node:util';
    import kafka from 'node-rdkafka';
    const brokers = { 'metadata.broker.list': 'localhost:9092' };
    const producer = new kafka.Producer({ ...brokers, 'transactional.id': 'payments-0' });
    const consumer = new kafka.KafkaConsumer(
      { ...brokers, 'group.id': 'payments', 'enable.auto.commit': false, rebalance_cb: true },
      { 'auto.offset.reset': 'earliest' },
    );
    const call = (client, method, ...args) => promisify(client[method].bind(client))(...args);
    async function begin({ topic, partition, offset, value }) {
      await call(producer, 'beginTransaction');
      producer.produce('payments', null, value);
      await call(producer, 'flush', 30_000);
      await call(producer, 'sendOffsetsToTransaction', [{ topic, partition, offset: offset + 1 }], consumer);
      return { commit: () => call(producer, 'commitTransaction'), abort: () => call(producer, 'abortTransaction') };
    }
    // A consume() during the disconnect rejects, and the exit after that can hang.
    let isPolling = true;
    let polling;
    async function poll(handle) {
      while (isPolling) for (const message of await call(consumer, 'consume', 1)) await handle(message);
    }
    async function disconnect() {
      isPolling = false;
      await polling;
      await call(consumer, 'disconnect');
    }
    async function consume(handle) {
      await call(producer, 'connect', {});
      await call(producer, 'initTransactions');
      await call(consumer, 'connect', {});
      consumer.subscribe(['orders']);
      polling = poll(handle);
    }`,
  platformatic: `import { Consumer, Producer } from '@platformatic/kafka';
    const options = { clientId: 'payments', bootstrapBrokers: ['localhost:9092'], retries: 5 };
    const transactional = { transactionalId: 'payments-0', idempotent: true, producerId: -1n, producerEpoch: -1 };
    const producer = new Producer({ ...options, ...transactional, timeout: 60_000 });
    const consumer = new Consumer({ ...options, groupId: 'payments', maxWaitTime: 200 });
    async function begin(message) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: [{ topic: 'payments', value: message.value }] });
      await transaction.addConsumer(consumer);
      await transaction.addOffset(message);
      return transaction;
    }
    const disconnect = () => consumer.close(true);
    async function consume(handle) {
      await (await producer.beginTransaction()).cancel();
      const settings = { mode: 'committed', fallbackMode: 'earliest', autocommit: false };
      for await (const message of await consumer.consume({ topics: ['orders'], ...settings })) await handle(message);
    }`,
};

/** The transaction of the record `FAILS` is aborted. The shutdown lasts until the handler has seen `d`. */
const programOf = (client: TestClient, guard: string): string => `
  ${CLIENT_CODE[client.profile as RunnerClient]}
  const flushed = Promise.withResolvers();
  let isStopping = false;

  async function shutdown() {
    await flushed.promise;
    await disconnect();
    console.error('The shutdown is complete');
    process.exit(1);
  }

  async function handle(message) {
    ${guard}
    const transaction = await begin(message);
    try {
      if (String(message.value) === process.env.FAILS) throw new Error('The work has failed');
      await transaction.commit();
    } catch {
      isStopping = true;
      await transaction.abort();
      void shutdown();
    }
  }

  await consume(async (message) => {
    await handle(message);
    if (String(message.value) === 'd') flushed.resolve();
  });`;

/** The output for the inputs a to d, if the first run fails on b and a second one follows it. */
const outputOf = (client: TestClient, guard: string): Promise<string[]> =>
  Scenario.run({ output: 'payments' }, async (scenario) => {
    const { cluster } = scenario;
    const [input, group] = [scenario.name('orders'), scenario.name('payments')];
    const files = { 'main.mjs': withRealPackage(client, programOf(client, guard)) };
    await cluster.write(input, ['a', 'b', 'c', 'd']);

    const first = startProcess(await scenario.startApplication(), 'main.mjs', files, { FAILS: 'b' });
    expect(await first.exitCode(), first.log()).toBe(1);
    expect(first.log()).toContain('The shutdown is complete');

    startProcess(await scenario.startApplication(), 'main.mjs', files);
    await waitUntil('d is committed', async () => (await cluster.committedOffset(group, input)) === 4);
    return scenario.delivered();
  });

// A stall of the machine can fail a good call.
describe.concurrent.each(sampleOf(CLIENTS, IS_EXTRA ? 1 : 2))(
  'a graceful shutdown with $name',
  { retry: 2 },
  (client) => {
    it('commits each record once if a flag turns the later ones away', async () => {
      expect(await outputOf(client, 'if (isStopping) return;')).toEqual(['a', 'b', 'c', 'd']);
    });

    it('loses the failed record without that flag', async () => {
      expect(await outputOf(client, '')).toEqual(['a', 'c', 'd']);
    });
  },
);
