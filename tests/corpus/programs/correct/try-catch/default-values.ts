import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();

export async function run(o) {
  for (let n = 0; ; n++) {
    try {
      return await producer.transaction();
    } catch (e) {
      if (n > 4 || !/busy/.test(e.message ?? '')) throw e;
    }
  }
}
