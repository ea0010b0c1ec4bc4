import { rethrow } from '../fixes/rethrow.js';
import { createRule } from './create-rule.js';

export const requireRewindAfterAbort = createRule({
  name: 'require-rewind-after-abort',
  meta: {
    type: 'problem',
    docs: {
      description: 'require the consumer to be rewound after an error aborts a transaction with its offsets',
      preset: 'strict',
    },
    hasSuggestions: true,
    schema: [],
    messages: {
      skipped:
        'This handler goes on to the next record after an abort, so the next commit skips the aborted input. Rethrow, or rewind the consumer to its committed offsets.',
      rethrow: 'Rethrow `{{name}}`.',
    },
  },
  kinds: ['missing-rewind'],
  message: () => ({ messageId: 'skipped', data: {} }),
  // Never an autofix: a record that always fails would then stop the consumer.
  candidates: (context) =>
    rethrow(context).flatMap(({ change, messageId, data = {} }) =>
      messageId === 'rethrow' ? [{ change, messageId, data, isSafe: false }] : [],
    ),
});
