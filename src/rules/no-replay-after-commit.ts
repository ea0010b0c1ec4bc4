/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/replay/redelivery.ts
 * - checks/replay/replay.ts
 */
import { createRule } from './create-rule.ts';
import { recoveryAdvice } from './messages/recovery-advice.ts';
import { passErrorOn } from './messages/wording.ts';
import { advice, askingFor, EXIT } from './messages/remedies.ts';

const MESSAGE_IDS = { doubt: 'inDoubt', done: 'done', race: 'race', redelivered: 'redelivered' } as const;
const RUNNER_MESSAGE_IDS = {
  doubt: 'runInDoubt',
  done: 'runDone',
  race: 'race',
  redelivered: 'runRedelivered',
} as const;

export const noReplayAfterCommit = createRule({
  name: 'no-replay-after-commit',
  meta: {
    docs: {
      description: 'disallow resending records in a new transaction after a commit that may have succeeded',
      preset: 'recommended',
    },
  },
  messages: {
    inDoubt: {
      problem: 'This can duplicate records: the commit {{at}} may have succeeded despite {{error}}.',
      help: askingFor('retry', '{{advice}}'),
    },
    refused: {
      problem:
        'This producer refuses the retry, and a new one can duplicate records: the commit {{at}} may have succeeded despite {{error}}.',
      help: askingFor('retry', '{{advice}}'),
    },
    redelivered: {
      problem:
        'This can duplicate records: the commit {{at}} may have succeeded despite {{error}}, and the consumer delivers the input again if this throws.',
      help: '{{recovery}}',
    },
    done: {
      problem: 'This can duplicate records: it resends them after the commit {{at}} has succeeded.',
      help: 'Move the code that follows the commit out of the retry.',
    },
    race: {
      problem:
        'This can duplicate records: the timer does not cancel the commit {{at}}, which may still succeed.',
      help: 'Do not resend after the timer has won. Wait for the commit without a timer, or tell the caller that its outcome is unknown.',
    },
    runInDoubt: {
      problem: 'This can duplicate records: {{call}} may have committed despite {{error}}.',
      help: "Retry only if the error's `outcome` is 'aborted'.",
    },
    runRedelivered: {
      problem:
        'This can duplicate records: {{call}} may have committed despite {{error}}, and the consumer delivers the input again if this throws.',
      help: advice`If the error's \`outcome\` is 'in-doubt', ${EXIT}.`,
    },
    runDone: {
      problem: 'This can duplicate records: it resends them after the run {{at}} has committed.',
      help: 'Move the code that follows `run()` out of the retry.',
    },
  },
  kinds: ['replay'],
  message(finding) {
    // A consumer would deliver the input again after a rethrow.
    const inDoubt = finding.isInConsumer
      ? recoveryAdvice(finding)
      : `Repeat the transaction only if it failed before the commit. If the commit fails, ${passErrorOn(finding, 'rethrow its error')}.`;
    const ids = finding.hasRunner ? RUNNER_MESSAGE_IDS : MESSAGE_IDS;
    return {
      messageId: finding.detail === 'refused' ? 'refused' : ids[finding.detail],
      data: { advice: inDoubt },
    };
  },
});
