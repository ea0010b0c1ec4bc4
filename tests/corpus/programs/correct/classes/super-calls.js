import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 'a',
  idempotent: true,
  maxInFlightRequests: 1,
});
class Base {
  async execute(value) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 't', messages: [{ value }] });
    } catch (error) {
      await transaction.abort().catch(() => {});
      throw error;
    }
    await transaction.commit();
  }
}
export class Own extends Base {
  async execute(v) {
    console.log(v);
    await super.execute(v);
  }
}
