import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();

const idle = [];
const broken = new Set();
export async function run(o) {
  const p = make();
  try {
    const tx = await p.transaction();
    await tx.commit();
  } catch (e) {
    o.pool.release(p, e);
    throw e;
  }
  idle.push(p);
}
