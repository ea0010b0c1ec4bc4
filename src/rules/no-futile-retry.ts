import { createRule } from './create-rule.js';
import { restartAdvice } from './wording.js';

const MESSAGE_IDS = { 'same-work': 'sameWork', endless: 'endless' } as const;

export const noFutileRetry = createRule({
  name: 'no-futile-retry',
  meta: {
    docs: {
      description: 'disallow retrying after errors that a retry cannot fix',
      preset: 'recommended',
    },
  },
  messages: {
    sameWork: {
      problem: 'This retry cannot succeed on the same producer after {{error}} from {{call}}.',
      help: '{{advice}}',
    },
    endless: {
      problem: 'This retries {{call}} without a limit after {{error}}.',
      help: 'Limit the attempts, then close the producer and rethrow.',
    },
  },
  kinds: ['futile-retry'],
  message: (finding) => ({
    messageId: MESSAGE_IDS[finding.detail],
    about: finding.detail === 'endless' ? undefined : ['application-recoverable'],
    data: {
      advice: finding.isInConsumer
        ? restartAdvice(finding)
        : `${finding.recreatesProducer ? 'Repeat' : 'Exit with a failure, or repeat'} the whole transaction with a new producer. Do not repeat it after a failed commit.`,
    },
  }),
});
