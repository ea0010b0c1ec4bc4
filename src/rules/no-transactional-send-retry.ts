import { profileOf } from '../clients/index.js';
import { singleSend } from '../fixes/rules/no-transactional-send-retry/index.js';
import { createRule } from './create-rule.js';
import { wordsOf } from './wording.js';

export const noTransactionalSendRetry = createRule({
  name: 'no-transactional-send-retry',
  meta: {
    type: 'problem',
    docs: {
      description: 'disallow resending records in the same transaction after a retriable error',
      preset: 'recommended',
    },
    fixable: 'code',
    hasSuggestions: true,
    schema: [],
    messages: {
      loop: 'This repeats {{call}} in the same transaction after {{error}}, which can duplicate records. {{advice}}',
      handler:
        'This resends the records of {{call}} in the same transaction after {{error}}, which can duplicate them. {{advice}}',
      sendOnce: 'Send once and let the error propagate.',
      sendOnceThenAbort: 'Send once. You still need to abort the transaction if the send fails.',
      throwInstead: 'Rethrow `{{name}}` instead of sending again.',
    },
  },
  kinds: ['resend'],
  message: (finding) => ({
    messageId: finding.detail === 'loop' ? 'loop' : 'handler',
    data: {
      ...wordsOf(finding),
      advice:
        profileOf(finding.client).behaviour.reusableAfterFailedSend === 'always'
          ? 'Abort, then retry in a new transaction.'
          : 'Abort, then retry with a new producer.',
    },
  }),
  candidates: singleSend,
});
