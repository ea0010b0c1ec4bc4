import { classify } from './elsewhere.js';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();

import pRetry, { AbortError } from 'p-retry';
import retry from 'async-retry';
import { backOff } from 'exponential-backoff';

export async function run(rows, options) {
  return pRetry(() => producer.transaction(), {
    retries: 3,
    shouldRetry: ({ error }) => classify(error).retry,
  });
}
