import { Producer } from 'node-rdkafka';
const producer = new Producer({ 'transactional.id': 't' });
export function publish(record, done) {
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    try {
      producer.produce('t', null, record);
    } catch (error) {
      if (!/queue full/i.test(error.message)) {
        return producer.abortTransaction(5000, () => done(error));
      }
      producer.poll();
      producer.produce('t', null, record);
    }
    producer.commitTransaction(5000, done);
  });
}
