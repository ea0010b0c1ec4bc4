import { promisify } from 'node:util';
import Kafka from 'node-rdkafka';
const { ERRORS } = Kafka.CODES;
const producer = new Kafka.Producer({ 'transactional.id': 't' });

import async from 'async';
export function store(value, done) {
  async.waterfall(
    [
      (next) => producer.beginTransaction((error) => next(error)),
      (next) => next(null, value),
      (own, next) => {
        producer.produce('t', null, own);
        next();
      },
    ],
    (error) => {
      if (error) return producer.abortTransaction(100, () => done(error));
      producer.commitTransaction(100, done);
    },
  );
}
