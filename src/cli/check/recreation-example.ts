/*
 * The code that `check` prints below the reports that ask for a new producer.
 * tests/cli/recreation-example.test.ts runs it.
 */
import type { Finding } from '../../analysis/result.js';
import type { ClientId } from '../../clients/index.js';
import type { ProducerApi } from './result.js';

export const HOW_TO_RECREATE =
  'To recreate a producer, close it and clear its variable, and let the next transaction create a new one. Create it, connect it and begin the transaction inside the `try` whose `catch` clears the variable: otherwise one failed connect during an outage breaks every later call. Do not connect in the `catch`.';

/** The parts of the example that depend on the API. `open` ends with the begin. */
interface Calls {
  readonly title: string;
  readonly open: readonly string[];
  readonly send: string;
  readonly abort: string;
  readonly commit: string;
  readonly close: string;
}

const promisified = (method: string): string => `promisify(producer.${method}.bind(producer))`;

const CALLS: Readonly<Record<ProducerApi, Calls>> = {
  kafkajs: {
    title: "kafkajs, and Confluent's KafkaJS API",
    open: [
      'if (!producer) {',
      '  producer = kafka.producer(options);',
      '  await producer.connect();',
      '}',
      'const transaction = await producer.transaction();',
    ],
    send: 'await transaction.send(record)',
    abort: 'await transaction.abort()',
    commit: 'await transaction.commit()',
    close: 'await producer?.disconnect()',
  },
  rdkafka: {
    title: "node-rdkafka, and Confluent's RdKafka API; `promisify` is from node:util",
    open: [
      'if (!producer) {',
      '  producer = new Producer(options);',
      `  await ${promisified('connect')}({});`,
      `  await ${promisified('initTransactions')}();`,
      '}',
      `await ${promisified('beginTransaction')}();`,
    ],
    send: 'producer.produce(record.topic, null, record.value, record.key)',
    abort: `await ${promisified('abortTransaction')}()`,
    commit: `await ${promisified('commitTransaction')}()`,
    close: `if (producer) await ${promisified('disconnect')}()`,
  },
  platformatic: {
    title: '@platformatic/kafka',
    open: [
      '// Without these two settings, the broker refuses the new producer.',
      'producer ??= new Producer({ ...options, producerId: -1n, producerEpoch: -1 });',
      'const transaction = await producer.beginTransaction();',
    ],
    send: 'await transaction.send(record)',
    abort: 'await transaction.abort()',
    commit: 'await transaction.commit()',
    close: 'await producer?.close()',
  },
  'kip-1050': {
    title: "A client with the Java client's API",
    open: [
      'if (!producer) {',
      '  producer = createProducer(options);',
      '  await producer.initTransactions();',
      '}',
      'await producer.beginTransaction();',
    ],
    send: 'await producer.send(record)',
    abort: 'await producer.abortTransaction()',
    commit: 'await producer.commitTransaction()',
    close: 'await producer?.close()',
  },
};

const transact = ({ title, open, send, abort, commit, close }: Calls): string => `// ${title}
let producer;
async function transact(record) {
  try {
    ${open.join('\n    ')}
    try {
      ${send};
    } catch (error) {
      ${abort}.catch(console.error);
      throw error;
    }
    ${commit};
  } catch (error) {
    ${close}.catch(console.error);
    producer = undefined;
    throw error;
  }
}`;

const QUEUE = `// A producer has one transaction at a time, so calls wait in a queue.
let queue = Promise.resolve();
export function publish(record) {
  const result = queue.then(() => transact(record));
  queue = result.catch(() => {});
  return result;
}`;

/** A `transact()` for each API, and the queue that any of them needs. */
export const recreationExample = (apis: readonly ProducerApi[]): string =>
  [...apis.map((api) => transact(CALLS[api])), QUEUE].join('\n\n');

export const producerApiOf = (client: ClientId): ProducerApi =>
  client === 'confluent' || client === 'kafkajs-like' ? 'kafkajs' : client;

/**
 * The API to show for a finding whose help asks for a new producer. The example is not for a consumer, whose
 * input would be delivered again after its rethrow, nor for a runner, which replaces its producer by itself.
 */
export function apiToRecreate(
  { client, isInConsumer, hasRunner }: Finding,
  help: string,
): ProducerApi | undefined {
  const isAsked = /recreate the producer|a new producer/i.test(help);
  return isAsked && !isInConsumer && !hasRunner ? producerApiOf(client) : undefined;
}
