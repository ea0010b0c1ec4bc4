import Kafka from 'node-rdkafka';
import { promisify } from 'node:util';
const consumer = new Kafka.KafkaConsumer({ 'group.id': 'g' });
const producer = new Kafka.Producer({ 'transactional.id': 'p' });

export async function run(value, offset, done, topics) {
  await new Promise((resolve, reject) => producer.abortTransaction(5000, (e) => (e ? reject(e) : resolve())));
}
