/* Errors that are only logged, because a later attempt deals with them. */
import { HERE, itTellsApart, transaction, twins } from '../../../../../harness/twins.js';

const ensuring = (connect: string) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
let producer, isHealthy = false;
async function ensure() {
  if (isHealthy) return;
  producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'a' } });
  ${connect}
}
export async function tick(messages) {
  try {
    await ensure();
    try { ${transaction()} } catch { isHealthy = false; }
  } catch (error) { ${HERE} console.error(error); }
}`;

itTellsApart('require-application-recoverable-path', [
  twins(
    'a flag that is set before the connect',
    ensuring,
    'isHealthy = true; await producer.connect();',
    'await producer.connect(); isHealthy = true;',
  ),
]);

const retrying = (
  thrown: string,
  retried = 'NotEnoughReplicasException',
) => `export async function publish(producer, record) {
  let last;
  for (let attempt = 0; attempt < 3; attempt++) {
    try {
      await producer.beginTransaction();
      await producer.send(record);
      return await producer.commitTransaction();
    } catch (error) {
      if (error.name !== '${retried}') throw error;
      console.warn((last = error));
      await producer.abortTransaction(); ${HERE}
    }
  }
  throw ${thrown};
}`;

itTellsApart('no-unguarded-abort', [
  twins('a retry loop that ends with the original error', retrying, 'last', "new Error('gave up')"),
  twins(
    'an abort after an error that is not abortable',
    (retried) => retrying('last', retried),
    'NotEnoughReplicasException',
    'TransactionAbortableException',
  ),
]);
