/* Parts of programs with Confluent's client or node-rdkafka that the tests of several modules share. */

/* Parts of programs with Confluent's client or node-rdkafka that the tests of several modules share. */
export const PROMISIFIED_RDKAFKA = `import { promisify } from 'node:util'; import Kafka from 'node-rdkafka';
const producer = new Kafka.HighLevelProducer({ 'transactional.id': 'a' });
const [begin, commit, abort] = [promisify(producer.beginTransaction.bind(producer)),
  promisify(producer.commitTransaction.bind(producer)), promisify(producer.abortTransaction.bind(producer))];
export const start = () => producer.connect({}, () => producer.initTransactions(5000, (error) => error && process.exit(1)));`;

export const confluentJob = (
  work: string,
): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'job' } });
export async function run(record, records) {
  try {
    const transaction = await producer.transaction();
    ${work}
  } catch {
    process.exit(1);
  }
}`;

export const REPLACEABLE_CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const create = () => new KafkaJS.Kafka().producer({ 'transactional.id': 'id' });
let producer = create();`;
