import { KAFKAJS, transaction } from './twins.ts';

/** A kafkajs module whose `transact(row)` replaces its producer after any error, and rethrows. */
export const PUBLISHER = `${KAFKAJS}
let producer;
async function transact(row) {
  try {
    if (!producer) { producer = make(); await producer.connect(); }
    ${transaction("await tx.send({ topic: 't', messages: [{ value: row.text }] });").replaceAll('\n', ' ')}
  } catch (error) { await producer.disconnect().catch(console.warn); producer = undefined; throw error; }
}`;

/** The same module, with a `publish(row)` that queues the calls. */
export const QUEUED_PUBLISHER = `${PUBLISHER}
let tail = Promise.resolve();
function publish(row) { const result = tail.then(() => transact(row)); tail = result.catch(() => {}); return result; }`;
