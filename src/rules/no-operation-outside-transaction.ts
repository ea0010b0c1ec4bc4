/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/usage/outside.ts
 */
import { insideTransaction } from '../fixes/rules/no-operation-outside-transaction.ts';
import { createRule } from './create-rule.ts';

export const noOperationOutsideTransaction = createRule({
  name: 'no-operation-outside-transaction',
  meta: {
    docs: {
      description: 'disallow sends and offset commits that bypass an open transaction',
      preset: 'recommended',
    },
  },
  messages: {
    outside: {
      problem:
        '{{client}} sends these records outside the transaction begun {{at}}, so an abort does not undo them.',
      help: 'Send the records through the transaction object instead.',
    },
    rejects: {
      problem: '{{client}} rejects sends on the producer while the transaction begun {{at}} is open.',
      help: 'Send the records through the transaction object instead.',
    },
    consumer: {
      problem:
        'This commits offsets through the consumer, so they stay committed if the transaction begun {{at}} aborts.',
      help: 'Send the offsets through the transaction.',
    },
  },
  fixes: ['sendInside'],
  kinds: ['outside'],
  message: ({ detail }) => ({ messageId: detail }),
  candidates: insideTransaction,
});
