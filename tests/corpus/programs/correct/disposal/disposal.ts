import { Kafka, type Producer, type Transaction } from 'kafkajs';
const producer: Producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
class Unit {
  isDone = false;
  constructor(readonly tx: Transaction) {}
  async complete() {
    this.isDone = true;
    await this.tx.commit();
  }
  [Symbol.asyncDispose] = makeDisposer(this);
}
export async function publish(value: string) {
  await using unit = new Unit(await producer.transaction());
  await unit.tx.send({ topic: 'a', messages: [{ value }] });
  await unit.complete();
}
