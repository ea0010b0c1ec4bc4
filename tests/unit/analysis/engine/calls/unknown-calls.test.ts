/* Unknown calls in a handler that neither recover nor leave it, each beside one that may. */
import { RESEND } from '../../../../harness/main-rules.js';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.js';

const afterAbortable = (
  handler: string,
): string => `import { alerts, errors, ops, sender } from '@acme/tools';
export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); }
  catch (error) { if (!(error instanceof TransactionAbortableException)) throw error; ${handler} }
  await producer.commitTransaction(); ${handler.includes(HERE) ? '' : HERE}
}`;

itTellsApart(
  'valid-operation-order',
  [
    ["await alerts.raiseAlert('lost');", "errors.raiseError('lost');"],
    ["alerts.raise('lost');", "await errors.raiseError('lost');"],
    ["await ops.error('lost');", "ops.error('lost');"],
  ].map(([notifying = '', throwing = '']) =>
    twins(
      `a commit after an abort and ${notifying}`,
      (call) => afterAbortable(`await producer.abortTransaction(); ${call}`),
      notifying,
      throwing,
    ),
  ),
  ['no-unguarded-abort'],
);

itTellsApart(RESEND, [
  twins(
    'a resend after the metadata is refreshed',
    (method) => afterAbortable(`await producer.${method}(); await ${HERE} producer.send(record);`),
    'refreshMetadata',
    'refreshTransaction',
  ),
]);

itTellsApart('no-futile-retry', [
  twins(
    'a retry of a transaction whose work is a callback',
    (recovery) => `${KAFKAJS} let producer = make();
async function runOnce(work) {
  const tx = await producer.transaction();
  try { await work(tx); } catch (error) { ${ABORT} throw error; }
  await tx.commit();
}
export async function run(work, pool) {
  ${HERE} for (let attempt = 1; ; attempt++) {
    try { return await runOnce(work); } catch (error) { if (attempt === 3) throw error; ${recovery} }
  }
}`,
    '',
    'await pool.repair(producer);',
  ),
]);

itTellsApart('require-transaction-end', [
  twins(
    "a refused commit after which the producer's holder only waits",
    (method) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
export async function publish(kafka: { producer: KafkaJS.Producer }, batches) {
  for (const messages of batches) {
    await kafka.producer.transaction();
    await kafka.producer.send({ topic: 't', messages });
    try { await kafka.producer.commit(); } catch (error) { ${HERE}
      if (error.code !== KafkaJS.ErrorCodes.ERR_TOPIC_AUTHORIZATION_FAILED) throw error;
      await kafka.${method}();
    }
  }
}`,
    'waitWithBackoff',
    'rollbackWithBackoff',
  ),
]);
