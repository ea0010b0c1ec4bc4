import kafkajs from 'kafkajs';
import type { Application } from '../harness/scenario.ts';
import { REQUEST_TIMEOUT_MS, type TestClient } from './client.ts';
import { constructing, instrument } from './instrument.ts';

function createKafka(application: Application, config: kafkajs.KafkaConfig): kafkajs.Kafka {
  const { scenario } = application;
  const kafka = new kafkajs.Kafka({
    ...config,
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: REQUEST_TIMEOUT_MS,
    requestTimeout: REQUEST_TIMEOUT_MS,
    retry: { retries: 2, initialRetryTime: 300 },
  });
  const createProducer = kafka.producer.bind(kafka);
  const createConsumer = kafka.consumer.bind(kafka);
  const createAdmin = kafka.admin.bind(kafka);

  kafka.producer = (options) => {
    const producer = createProducer({ ...options, transactionTimeout: scenario.transactionTimeoutMs });
    if (options?.transactionalId) scenario.transactionalIds.add(options.transactionalId);
    application.onExit(() => producer.disconnect());
    return instrument(application, producer, { transaction: 'begin' }, (transaction: kafkajs.Transaction) =>
      instrument(application, transaction, {
        send: 'send',
        sendBatch: 'send',
        sendOffsets: 'sendOffsets',
        commit: 'commit',
        abort: 'abort',
      }),
    );
  };
  kafka.consumer = (options) => {
    const consumer = createConsumer({ ...options, maxWaitTimeInMs: 500, rebalanceTimeout: 4000 });
    application.onExit(() => consumer.disconnect());
    return consumer;
  };
  kafka.admin = (options) => {
    const admin = createAdmin(options);
    application.onExit(() => admin.disconnect());
    return admin;
  };
  return kafka;
}

export const kafkajsClient: TestClient = {
  name: 'kafkajs',
  profile: 'kafkajs',
  specifier: 'kafkajs',
  moduleFor: (application) => ({
    ...kafkajs,
    Kafka: constructing(kafkajs.Kafka, (config) => createKafka(application, config)),
  }),
  async connect(application) {
    const { scenario } = application;
    const topic = scenario.name('orders');
    const producer = createKafka(application, { brokers: [application.address] }).producer({
      transactionalId: scenario.name('orders-0'),
      idempotent: true,
      maxInFlightRequests: 1,
    });
    await producer.connect();
    return {
      native: producer,
      async begin() {
        const transaction = await producer.transaction();
        return {
          native: transaction,
          send: (value) => transaction.send({ topic, messages: [{ value }] }),
          sendOffsets: () =>
            transaction.sendOffsets({
              consumerGroupId: scenario.name('payments'),
              topics: [{ topic: scenario.name('payments'), partitions: [{ partition: 0, offset: '0' }] }],
            }),
          commit: () => transaction.commit(),
          abort: () => transaction.abort(),
        };
      },
    };
  },
};
