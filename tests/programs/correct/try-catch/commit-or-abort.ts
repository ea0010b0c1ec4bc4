import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();

import { setTimeout as delay } from 'node:timers/promises';
export async function run(o) {
  const to = o.atomic ? await producer.transaction() : producer;
  await to.commit?.();
}
