import { library } from './elsewhere.js';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export class Orders extends library.Repository {
  async save(m) {
    const tx = await producer.transaction();
    try {
      await tx.send(m);
      await super.save(m);
    } catch (e) {
      await undo(tx);
      throw e;
    }
    await tx.commit();
  }
}
