import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();

import { backOff } from 'exponential-backoff';
export const open = () => backOff(() => producer.transaction(), { retry: (error) => error.retriable });
