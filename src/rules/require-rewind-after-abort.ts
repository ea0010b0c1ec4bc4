import { breaksOnFailedSend } from '../clients/possible-clients.js';
import { redelivered } from '../fixes/rules/require-rewind-after-abort.js';
import { createRule } from './create-rule.js';

const MESSAGE_IDS = { 'next-record': 'skipped', 'dead-letter': 'deadLetter', restart: 'restart' } as const;

export const requireRewindAfterAbort = createRule({
  name: 'require-rewind-after-abort',
  meta: {
    docs: {
      description: 'require the consumer to be rewound after an error aborts a transaction with its offsets',
      preset: 'strict',
    },
  },
  messages: {
    skipped: {
      problem:
        'This handler goes on to the next record after an abort, so the next commit skips the aborted input.',
      help: '{{advice}}',
    },
    deadLetter: {
      problem:
        'The abort also discards the record that this handler sends, and the next commit skips the input.',
      help: 'Abort first, then send the dead letter and the offset in a new transaction.',
    },
    restart: {
      problem:
        'The process exits after a failed transaction, but this stream ignores the committed offsets, so a restart skips or repeats input.',
      help: "Pass `mode: 'committed'`, and `fallbackMode: 'earliest'` for partitions without a committed offset.",
    },
    resolved: {
      problem:
        'This resolves an offset before the commit, so after an abort the consumer skips the aborted input, even if the handler throws.',
      help: 'Call `resolveOffset()` after the commit.',
    },
  },
  fixes: {
    rethrow: 'Rethrow `{{name}}`.{{remaining}}',
  },
  kinds: ['missing-rewind', 'early-resolve'],
  message: ({ kind, detail, client, hasRunner }) => ({
    messageId: kind === 'early-resolve' ? 'resolved' : MESSAGE_IDS[detail],
    data: {
      advice: hasRunner
        ? 'Whatever the `outcome`, rewind the consumer to its committed offsets, or exit with a failure.'
        : breaksOnFailedSend(client)
          ? 'Exit with a failure, so that a restart continues from the committed offsets.'
          : 'Rewind the consumer to its committed offsets, or exit with a failure.',
    },
  }),
  candidates: (context) => (context.finding.detail === 'next-record' ? redelivered(context) : []),
});
