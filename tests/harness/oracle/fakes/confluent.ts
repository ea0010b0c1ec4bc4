import type { RunContext } from '../back-end.ts';
import { confluentConsumer } from './confluent-consumer.ts';
import { REAL } from './error-of.ts';
import { LibrdkafkaCalls } from './librdkafka-calls.ts';
import { callbackApi } from './rdkafka.ts';
import { recordedConfluent, type ConfluentProducer } from './recorded-confluent.ts';

/*
 * The KafkaJS API of @confluentinc/kafka-javascript 1.10.1: the package's own JavaScript around a native part
 * that is a fake.
 */

const PACKAGE = '@confluentinc/kafka-javascript';

type Settings = Readonly<Record<string, unknown>>;

const { Kafka } = REAL.confluent.KafkaJS as {
  Kafka: new (settings?: Settings) => { producer(settings?: Settings): ConfluentProducer };
};

const silent = (): void => undefined;
const LOGGER = {
  info: silent,
  error: silent,
  warn: silent,
  debug: silent,
  namespace: (): object => LOGGER,
  setLogLevel: silent,
};

/** The same settings with a logger that says nothing. */
const quiet = (settings: Settings = {}): Settings => ({
  ...settings,
  kafkaJS: { ...(settings['kafkaJS'] as object | undefined), logger: LOGGER },
});

/** Both APIs of Confluent's package. */
export function fakeConfluent(context: RunContext): object {
  class FakeKafka {
    readonly #settings: Settings;
    constructor(settings: Settings = {}) {
      this.#settings = settings;
      // It refuses settings in the wrong place.
      new Kafka(this.#settings);
    }
    producer(settings: Settings = {}) {
      const calls = new LibrdkafkaCalls(context, 'confluent', PACKAGE);
      return recordedConfluent(new Kafka(quiet(this.#settings)).producer(settings), calls);
    }
    consumer() {
      return confluentConsumer(context, LOGGER);
    }
    admin() {
      return { connect: () => Promise.resolve(), disconnect: () => Promise.resolve() };
    }
  }
  const rdkafka = callbackApi(context, PACKAGE, REAL.confluent.RdKafka);
  return {
    ...REAL.confluent,
    ...rdkafka,
    RdKafka: rdkafka,
    KafkaJS: { ...REAL.confluent.KafkaJS, Kafka: FakeKafka },
  };
}
