import { promisify } from 'node:util';
import type * as Rdkafka from 'node-rdkafka';
import type { Application, Scenario } from '../harness/scenario.ts';
import { REQUEST_TIMEOUT_MS, type TestClient } from './client.ts';
import { constructing, instrument } from './instrument.ts';

type Package = typeof Rdkafka;

/** librdkafka's settings for a producer under test. */
export const producerSettings = (scenario: Scenario) => ({
  'transaction.timeout.ms': scenario.transactionTimeoutMs,
  'message.timeout.ms': 2 * REQUEST_TIMEOUT_MS,
  'socket.timeout.ms': REQUEST_TIMEOUT_MS,
  'reconnect.backoff.max.ms': 500,
  log_level: 0,
});

/** librdkafka's settings for a consumer under test. */
export const CONSUMER_SETTINGS = {
  'session.timeout.ms': 10_000,
  'reconnect.backoff.max.ms': 500,
  log_level: 0,
};

function instrumented(rdkafka: Package, application: Application): Package {
  const { scenario } = application;

  function observed<Producer extends Rdkafka.Producer>(
    producer: Producer,
    transactionalId?: string,
  ): Producer {
    if (transactionalId) scenario.transactionalIds.add(transactionalId);
    application.onExit(() => promisify(producer.disconnect.bind(producer))());
    instrument<Rdkafka.Producer>(application, producer, {
      initTransactions: 'init',
      beginTransaction: 'begin',
      flush: 'send',
      sendOffsetsToTransaction: 'sendOffsets',
      commitTransaction: 'commit',
      abortTransaction: 'abort',
    });
    return producer;
  }

  return {
    ...rdkafka,
    Producer: constructing(rdkafka.Producer, (config, topicConfig) => {
      const producer = new rdkafka.Producer({ ...config, ...producerSettings(scenario) }, topicConfig);
      const produce = producer.produce.bind(producer);
      producer.produce = (...args): unknown => {
        try {
          return produce(...args);
        } catch (error) {
          scenario.record({ operation: 'send', failed: true, error });
          throw error;
        }
      };
      return observed(producer, config['transactional.id']);
    }),
    HighLevelProducer: constructing(rdkafka.HighLevelProducer, (config, topicConfig) => {
      const producer = new rdkafka.HighLevelProducer(
        { ...config, ...producerSettings(scenario) },
        topicConfig,
      );
      return instrument(application, observed(producer, config['transactional.id']), { produce: 'send' });
    }),
    KafkaConsumer: constructing(rdkafka.KafkaConsumer, (config, topicConfig) => {
      const consumer = new rdkafka.KafkaConsumer({ ...config, ...CONSUMER_SETTINGS }, topicConfig);
      // Confluent's client crashes the process if a consumer with `rebalance_cb` is disconnected before it
      // has connected.
      const ready = new Promise((resolve) => consumer.once('ready', resolve));
      application.onExit(() => ready.then(() => promisify(consumer.disconnect.bind(consumer))()));
      return consumer;
    }),
  };
}

/** node-rdkafka, or the same API in Confluent's package. */
export const rdkafkaClient = (name: string, rdkafka: Package): TestClient => ({
  name,
  profile: 'rdkafka',
  specifier: 'node-rdkafka',
  moduleFor: (application) => instrumented(rdkafka, application),
  async connect(application, isHighLevel) {
    const { scenario, address } = application;
    const { Producer, HighLevelProducer, KafkaConsumer } = instrumented(rdkafka, application);
    const settings = { 'metadata.broker.list': address, 'transactional.id': scenario.name('orders-0') };
    const producer: Rdkafka.Producer = isHighLevel ? new HighLevelProducer(settings) : new Producer(settings);
    await promisify(producer.connect.bind(producer))({ topic: scenario.name('orders') });
    await promisify(producer.initTransactions.bind(producer))();

    let consumer: Rdkafka.KafkaConsumer | undefined;
    const offsets = [{ topic: scenario.name('payments'), partition: 0, offset: 0 }];
    return {
      native: producer,
      async begin() {
        await promisify(producer.beginTransaction.bind(producer))();
        return {
          native: producer,
          send: (value) =>
            new Promise((resolve) => {
              resolve(producer.produce(scenario.name('orders'), null, Buffer.from(value)));
            }),
          async sendOffsets() {
            if (!consumer) {
              consumer = new KafkaConsumer(
                { 'metadata.broker.list': address, 'group.id': scenario.name('payments') },
                {},
              );
              await promisify(consumer.connect.bind(consumer))({ topic: scenario.name('payments') });
            }
            await promisify(producer.sendOffsetsToTransaction.bind(producer))(offsets, consumer);
          },
          commit: () => promisify(producer.commitTransaction.bind(producer))(),
          abort: () => promisify(producer.abortTransaction.bind(producer))(),
        };
      },
    };
  },
});
