import { breaksOnFailedSend } from '../clients/possible-clients.js';
import { surfacedSend } from '../fixes/rules/no-commit-after-failed-send.js';
import { createRule } from './create-rule.js';

const MESSAGE_IDS = { send: 'records', offsets: 'offsets' } as const;

export const noCommitAfterFailedSend = createRule({
  name: 'no-commit-after-failed-send',
  meta: {
    docs: {
      description: 'disallow committing a transaction after a failed send of records or offsets',
      preset: 'recommended',
    },
    messages: {
      records:
        'The commit {{at}} runs even if {{call}} fails with {{error}}, so records can be lost. {{advice}}',
      offsets:
        'The commit {{at}} runs even if {{call}} fails with {{error}}, so the input can be processed twice. Abort the transaction instead.',
      rethrow: 'Rethrow `{{name}}`.{{remaining}}',
      removeCatch: 'Remove the handler so that the error propagates.{{remaining}}',
    },
  },
  kinds: ['commit-after-failed-send'],
  message: (finding) => ({
    messageId: MESSAGE_IDS[finding.detail],
    data: {
      advice: breaksOnFailedSend(finding.client)
        ? 'Abort instead, and recreate the producer.'
        : 'Abort the transaction instead.',
    },
  }),
  candidates: surfacedSend,
});
