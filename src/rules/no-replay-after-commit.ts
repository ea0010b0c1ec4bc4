import { createRule } from './create-rule.js';

export const noReplayAfterCommit = createRule({
  name: 'no-replay-after-commit',
  meta: {
    docs: {
      description: 'disallow resending records in a new transaction after a commit that may have succeeded',
      preset: 'strict',
    },
    messages: {
      inDoubt:
        'This can duplicate records: the commit {{at}} may have succeeded despite {{error}}. Recreate the producer, and resend only what was not committed.',
      done: 'This can duplicate records: it resends them after the commit {{at}} has succeeded. Move the code that follows the commit out of the retry.',
      runInDoubt:
        "This can duplicate records: {{call}} may have committed despite {{error}}. Retry only if the error's `outcome` is 'aborted'.",
      runDone:
        'This can duplicate records: it resends them after the run {{at}} has committed. Move the code that follows the run out of the retry.',
    },
  },
  kinds: ['replay'],
  message: (finding) => ({
    messageId: finding.hasRunner
      ? finding.detail === 'done'
        ? 'runDone'
        : 'runInDoubt'
      : finding.detail === 'done'
        ? 'done'
        : 'inDoubt',
  }),
});
