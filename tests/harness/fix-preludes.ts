/* The first lines of programs that tests of unsafe fixes. */

const UNRESOLVED = `import { library, classify, policy, sleep, _ } from './elsewhere.js';`;

export const CONSUMER = "new Kafka({}).consumer({ groupId: 'g' })";

/** A transaction that is handled correctly. It needs `producer` and `undo`. */
export const WRITE = `async function write(messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}`;

/** A producer of kafkajs, a guarded abort, and a transaction that is handled correctly. */
export const KAFKAJS = `${UNRESOLVED}
import { Kafka, KafkaJSError, KafkaJSNumberOfRetriesExceeded } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);
${WRITE}`;

/** A producer of node-rdkafka with its operations promisified. */
export const RDKAFKA = `${UNRESOLVED}
import { promisify } from 'node:util';
import Kafka from 'node-rdkafka';
const { ERRORS } = Kafka.CODES;
const producer = new Kafka.Producer({ 'transactional.id': 't' });
const init = promisify(producer.initTransactions.bind(producer));
const begin = promisify(producer.beginTransaction.bind(producer));
const commit = promisify(producer.commitTransaction.bind(producer));
const abort = promisify(producer.abortTransaction.bind(producer));`;

/** A producer of Confluent's KafkaJS API, and a guarded abort. */
export const CONFLUENT = `${UNRESOLVED}
import { KafkaJS } from '@confluentinc/kafka-javascript';
const { Kafka, ErrorCodes, isKafkaJSError } = KafkaJS;
const producer = new Kafka({ kafkaJS: { brokers: ['b'] } }).producer({ kafkaJS: { transactionalId: 't' } });
const undo = (tx) => tx.abort().catch(console.warn);`;

/** A producer of Platformatic's client, and a guarded abort. */
export const PLATFORMATIC = `${UNRESOLVED}
import { Producer, ProtocolError, ResponseError } from '@platformatic/kafka';
const producer = new Producer({ clientId: 'c', bootstrapBrokers: ['b'], idempotent: true, producerId: -1n, producerEpoch: -1, transactionalId: 't' });
const undo = (tx) => tx.abort().catch(console.warn);`;

/** A function that does some work in a transaction `tx`, which it ends correctly. */
export const inTransaction = (
  work: string,
  parameter = 'm',
): string => `export async function run(${parameter}, o) {
  const tx = await producer.transaction();
  try {
    ${work}
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}`;

/** Gives the exported async function of a program one caller, which ends the process if it rejects. */
export const supervised = (code: string): string =>
  code.replace(
    /export (async function (\w+)[^]*)/,
    '$1\nexport const start = (...args) => $2(...args).catch(() => process.exit(1));\n',
  );

/**
 * Gives it one caller that only logs. A guarded abort after a commit is then reported, which it is not before
 * an exit.
 */
export const logged = (code: string): string =>
  supervised(code).replace('() => process.exit(1));\n', 'console.error);\n');

/** Gives it one caller that rethrows, so that the unknown callers of that one expect errors. */
export const relayed = (code: string): string =>
  supervised(code).replace('() => process.exit(1));\n', '(error) => Promise.reject(error));\n');

/** Makes the exported async function of a program the callback of a consumer. It needs `Kafka`. */
export const consumed = (code: string): string =>
  code.replace(/export (async function (\w+)[^]*)/, `$1\n${CONSUMER}.run({ eachMessage: $2 });\n`);

/** A program with placeholders. */
export type Template = (...parts: string[]) => string;
