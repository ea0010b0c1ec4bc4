import { createRule } from './create-rule.js';
import { wordsOf } from './wording.js';

const MESSAGE_IDS = {
  reused: 'reused',
  pooled: 'pooled',
  'next-call': 'nextCall',
  'failed-abort': 'failedAbort',
  factory: 'factory',
} as const;

export const noDefunctProducerReuse = createRule({
  name: 'no-defunct-producer-reuse',
  meta: {
    docs: {
      description: 'disallow reusing a producer that an error has made unusable',
      preset: 'recommended',
      warnsInRecommended: true,
    },
  },
  messages: {
    reused: {
      problem: 'This reuses a producer left unusable by {{error}} from {{call}}.',
      help: '{{Recover}}; an abort is not enough.',
    },
    nextCall: {
      problem: 'The next call gets this producer, left unusable by {{error}} from {{call}}.',
      help: '{{Recover}} after this error, and after any unknown one.',
    },
    failedAbort: {
      problem: 'The next call gets this unusable producer if {{call}} fails and the abort {{at}} fails too.',
      help: 'Catch the error of the abort, so that the recovery after it runs.',
    },
    pooled: {
      problem: 'This keeps a producer for reuse after {{error}} from {{call}} has made it unusable.',
      help: 'Close it, and store a new, connected producer in its place.',
    },
    factory: {
      problem:
        'This factory returns the same producer each time, so every `run()` after the first Kafka failure rejects.',
      help: 'Create the producer inside the factory.',
    },
  },
  kinds: ['defunct-reuse'],
  message: (finding) => ({
    messageId: MESSAGE_IDS[finding.detail],
    about: ['application-recoverable'],
    // The message of a remote finding already ends with a place in that file.
    data: finding.remote && finding.detail === 'next-call' ? { call: wordsOf(finding).method } : {},
  }),
});
