import type { Finding } from '../analysis/result.js';
import { profileOf } from '../clients/index.js';
import { breaksOnFailedEnd } from '../clients/possible-clients.js';
import { abortHandling } from '../fixes/rules/no-abortable-handling-around-abort.js';
import { leavesProducerUsable, REPEATED_ABORT } from '../taxonomy/index.js';
import { createRule } from './create-rule.js';

type MessageId = 'abortableTest' | 'sharedTest' | 'again' | 'anyClient' | 'ended' | 'neverTrue';

function messageIdOf({ client, detail }: Finding<'abortable-test' | 'abort-loop'>): MessageId {
  switch (detail) {
    case 'own':
      return 'abortableTest';
    case 'shared':
      return 'sharedTest';
    case 'never-true':
      return 'neverTrue';
    case 'repeated':
      if (profileOf(client).behaviour.stuckAfterFailedEnd) return 'ended';
      return breaksOnFailedEnd(client) ? 'anyClient' : 'again';
  }
}

export const noAbortableHandlingAroundAbort = createRule({
  name: 'no-abortable-handling-around-abort',
  meta: {
    docs: {
      description: 'disallow handling a failed abort as if another abort could fix it',
      preset: 'recommended',
    },
    fixable: 'code',
    messages: {
      abortableTest: `This checks the error from {{call}} for \`{{spelling}}\`, but KIP-1050 rules out ${REPEATED_ABORT.neverRaised} errors from an abort. Remove the branch and {{recover}}.`,
      sharedTest: `This passes the error from {{call}} to a check for \`{{spelling}}\`, but KIP-1050 rules out ${REPEATED_ABORT.neverRaised} errors from an abort. {{Recover}} instead.`,
      again:
        'This repeats {{call}} even after {{error}}. Retry an abort only after a timeout; otherwise {{recover}}.',
      anyClient: 'This repeats {{call}} even after {{error}}. Abort once, and {{recover}} if that fails.',
      ended:
        '{{client}} rejects a second abort once {{call}} has failed, even with {{error}}. {{Recover}} instead.',
      neverTrue:
        '{{client}} raises no error from {{call}} that passes the check, so its retry never runs. Remove the retry instead of correcting the check: a second abort cannot succeed.',
      removeBranch: 'Remove the check and its branch.{{remaining}}',
      abortOnce: 'Remove the retry, and abort once.{{remaining}}',
    },
  },
  kinds: ['abortable-test', 'abort-loop'],
  message(finding) {
    const messageId = messageIdOf(finding);
    // The example shows best why a second abort is useless if it is an error that no abort can repair.
    const about = REPEATED_ABORT.categories.filter((category) => !leavesProducerUsable(category));
    return messageId === 'again' || messageId === 'anyClient' ? { messageId, about } : { messageId };
  },
  candidates: abortHandling,
});
