import { createRule } from './create-rule.js';
import { restartAdvice } from './wording.js';

const MESSAGE_IDS = { doubt: 'inDoubt', done: 'done', redelivered: 'redelivered' } as const;
const RUNNER_MESSAGE_IDS = { doubt: 'runInDoubt', done: 'runDone', redelivered: 'runRedelivered' } as const;

export const noReplayAfterCommit = createRule({
  name: 'no-replay-after-commit',
  meta: {
    docs: {
      description: 'disallow resending records in a new transaction after a commit that may have succeeded',
      preset: 'recommended',
      warnsInRecommended: true,
    },
    messages: {
      inDoubt:
        'This can duplicate records: the commit {{at}} may have succeeded despite {{error}}. Retry only after errors before the commit, and pass this one on.',
      redelivered:
        'This can duplicate records: the commit {{at}} may have succeeded despite {{error}}, and a throw delivers them again. {{advice}}',
      done: 'This can duplicate records: it resends them after the commit {{at}} has succeeded. Move the code that follows the commit out of the retry.',
      runInDoubt:
        "This can duplicate records: {{call}} may have committed despite {{error}}. Retry only if the error's `outcome` is 'aborted'.",
      runRedelivered:
        "This can duplicate records: {{call}} may have committed despite {{error}}, and a throw delivers them again. Exit if the error's `outcome` is 'in-doubt'.",
      runDone:
        'This can duplicate records: it resends them after the run {{at}} has committed. Move the code that follows the run out of the retry.',
    },
  },
  kinds: ['replay'],
  message(finding) {
    const { detail, hasRunner, recreatesProducer } = finding;
    const advice = recreatesProducer
      ? 'Recreate the consumer too, so that it restarts from the committed offsets.'
      : restartAdvice(finding);
    return { messageId: (hasRunner ? RUNNER_MESSAGE_IDS : MESSAGE_IDS)[detail], data: { advice } };
  },
});
