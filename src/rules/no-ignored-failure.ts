/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/transaction-end/ignored-failure.ts
 * - checks/transaction-end/passed-cursor.ts
 * - checks/transaction-end/receipt-after-failure.ts
 */
import { createRule } from './create-rule.ts';

export const noIgnoredFailure = createRule({
  name: 'no-ignored-failure',
  meta: {
    docs: {
      description: 'disallow going on after a failed transaction as if it had been committed',
      preset: 'recommended',
      warnsInRecommended: true,
      warnsInStrict: true,
    },
  },
  messages: {
    ignored: {
      problem: 'This handler drops errors from {{call}}, and the program goes on as it does after a commit.',
      help: 'The records are lost unless their sender sees a failure instead of a success and sends them again, or you store them for a retry (readers must skip duplicates). If they are best-effort, say so in a comment that disables this rule.',
    },
  },
  kinds: ['ignored-failure'],
  message: () => ({ messageId: 'ignored' }),
});
