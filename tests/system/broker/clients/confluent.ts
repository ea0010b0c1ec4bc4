import type { KafkaJS } from '@confluentinc/kafka-javascript';
import type { Application } from '../harness/scenario.ts';
import type { TestClient } from './client.ts';
import { constructing, instrument } from './instrument.ts';
import { CONSUMER_SETTINGS, producerSettings } from './rdkafka.ts';

type Api = typeof KafkaJS;

function createKafka(
  api: Api,
  application: Application,
  config?: KafkaJS.CommonConstructorConfig,
): KafkaJS.Kafka {
  const { scenario } = application;
  const kafka = new api.Kafka(config);
  const createProducer = kafka.producer.bind(kafka);
  const createConsumer = kafka.consumer.bind(kafka);

  kafka.producer = (options) => {
    const producer = createProducer({ ...options, ...producerSettings(scenario) });
    const transactionalId = options?.kafkaJS?.transactionalId ?? options?.['transactional.id'];
    if (transactionalId) scenario.transactionalIds.add(transactionalId);
    application.onExit(() => producer.disconnect());
    return instrument(application, producer, {
      connect: 'init',
      transaction: 'begin',
      send: 'send',
      sendOffsets: 'sendOffsets',
      commit: 'commit',
      abort: 'abort',
    });
  };
  kafka.consumer = (options) => {
    const consumer = createConsumer({ ...options, ...CONSUMER_SETTINGS });
    application.onExit(() => consumer.disconnect());
    return consumer;
  };
  return kafka;
}

/** The KafkaJS API of Confluent's package. */
export const confluentClient = (name: string, api: Api): TestClient => ({
  name,
  profile: 'confluent',
  specifier: '@confluentinc/kafka-javascript',
  moduleFor: (application) => ({
    KafkaJS: { ...api, Kafka: constructing(api.Kafka, (config) => createKafka(api, application, config)) },
  }),
  async connect(application) {
    const { scenario } = application;
    const kafka = createKafka(api, application, { kafkaJS: { brokers: [application.address] } });
    const producer = kafka.producer({ kafkaJS: { transactionalId: scenario.name('orders-0') } });
    await producer.connect();

    let consumer: KafkaJS.Consumer | undefined;
    const topics = [{ topic: scenario.name('payments'), partitions: [{ partition: 0, offset: '0' }] }];
    return {
      native: producer,
      async begin() {
        await producer.transaction();
        return {
          native: producer,
          send: (value) => producer.send({ topic: scenario.name('orders'), messages: [{ value }] }),
          async sendOffsets() {
            if (!consumer) {
              consumer = kafka.consumer({
                kafkaJS: { groupId: scenario.name('payments'), autoCommit: false },
              });
              await consumer.connect();
            }
            await producer.sendOffsets({ consumer, topics });
          },
          commit: () => producer.commit(),
          abort: () => producer.abort(),
        };
      },
    };
  },
});
