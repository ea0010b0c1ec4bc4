import type { Finding } from '../analysis/result.js';
import { profileOf } from '../clients/index.js';
import { breaksOnFailedEnd } from '../clients/possible-clients.js';
import { withoutLateAbort } from '../fixes/rules/no-abort-after-commit/index.js';
import { createRule } from './create-rule.js';
import { WHOLE_HANDLER_MESSAGES } from './whole-handler-messages.js';

function messageIdOf({
  detail,
  client,
  isInConsumer,
}: Finding<'abort-after-commit'>): 'done' | 'doneInConsumer' | 'ended' | 'anyClient' | 'inDoubt' {
  switch (detail) {
    case 'done':
      return isInConsumer ? 'doneInConsumer' : 'done';
    case 'doubt':
      if (profileOf(client).behaviour.stuckAfterFailedEnd) return 'ended';
      return breaksOnFailedEnd(client) ? 'anyClient' : 'inDoubt';
  }
}

export const noAbortAfterCommit = createRule({
  name: 'no-abort-after-commit',
  meta: {
    docs: {
      description: 'disallow aborting a transaction after an attempt to commit it',
      preset: 'recommended',
    },
    messages: {
      inDoubt:
        'This can abort while the commit {{at}} is in doubt after {{error}}. Retry a timed-out commit, abort a refused one, or else {{recover}}.',
      anyClient:
        'This can abort while the commit {{at}} is in doubt after {{error}}. Abort only before the commit, and {{recover}} if the commit fails.',
      ended:
        '{{client}} cannot abort after the commit {{at}} fails, even with {{error}}. Abort only before the commit, and {{recover}} if it fails.',
      done: 'This abort can run after the commit {{at}} has succeeded, when there is nothing to abort. Abort only for errors before the commit.',
      doneInConsumer:
        'This abort can run after the commit {{at}} has succeeded. Abort only before the commit, and let no later error reach the consumer, which would repeat the output.',
      moveCommit: 'Move the commit after the `try`.{{remaining}}',
      ...WHOLE_HANDLER_MESSAGES,
      rethrowEnded: 'Rethrow `{{name}}` instead of aborting once the commit has started.{{remaining}}',
      resumeCommit: 'Repeat a commit that times out, and abort only a commit that is refused.{{remaining}}',
      checkActive: 'Abort only if `{{test}}`.{{remaining}}',
    },
  },
  kinds: ['abort-after-commit'],
  message: (finding) => ({ messageId: messageIdOf(finding) }),
  candidates: withoutLateAbort,
});
