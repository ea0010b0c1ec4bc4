import { EventEmitter } from 'node:events';
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
const bus = new EventEmitter();
async function flush(value) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'a', messages: [{ value }] });
  } catch (error) {
    await tx.abort().catch((failure) => {
      throw new AggregateError([error, failure]);
    });
    throw error;
  }
  await tx.commit();
}
export const later = (v, done) => {
  setTimeout(() => {
    flush(v).then(() => done(), done);
  }, 10);
};
