import { RESEND } from '../../../../harness/main-rules.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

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
