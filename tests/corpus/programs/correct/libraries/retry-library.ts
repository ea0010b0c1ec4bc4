import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

import pRetry, { AbortError, makeRetriable } from 'p-retry';
import retry from 'async-retry';
import promiseRetry from 'promise-retry';
import { backOff } from 'exponential-backoff';
import * as ts from 'ts-retry-promise';
import * as c from 'cockatiel';
export async function run(messages, options) {
  const tx = await producer.transaction();
  const send = () => tx.send({ topic: 't', messages });
  try {
    await ts.customizeRetry({ retries: 0 })(send);
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
