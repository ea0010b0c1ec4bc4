// Bluebird's tap() waits for the promise before it, so the send follows the begin.
import Bluebird from 'bluebird';
import Kafka from 'node-rdkafka';

const producer = new Kafka.Producer({ 'transactional.id': 'orders' });

export function publish(value) {
  return Bluebird.fromCallback((done) => producer.beginTransaction(done))
    .tap(() => producer.produce('orders', null, value))
    .tap(() => Bluebird.fromCallback((done) => producer.commitTransaction(done)))
    .catch((error) => {
      console.error(error);
      process.exit(1);
    });
}
