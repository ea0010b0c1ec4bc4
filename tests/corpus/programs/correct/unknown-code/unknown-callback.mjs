import Kafka from 'node-rdkafka';
import { steps } from './steps.js';
const producer = new Kafka.Producer({ 'transactional.id': 't' });
const end = (done) => producer.commitTransaction(5000, done);
export function publish(done) {
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    steps.run(() => producer.commitTransaction(5000, done));
  });
}
