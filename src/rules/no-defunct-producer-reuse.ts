import { createRule } from './create-rule.js';
import { wordsOf } from './wording.js';

export const noDefunctProducerReuse = createRule({
  name: 'no-defunct-producer-reuse',
  meta: {
    type: 'problem',
    docs: {
      description: 'disallow reusing a producer that an error has made unusable',
      preset: 'strict',
    },
    schema: [],
    messages: {
      reused:
        'This reuses a producer left unusable by {{error}} from {{call}}. Recreate the producer; an abort is not enough.',
      pooled:
        'This keeps a producer for reuse after {{error}} from {{call}} has made it unusable. Close it and keep a new one.',
    },
  },
  kinds: ['defunct-reuse'],
  message: (finding) => ({
    messageId: finding.detail === 'pooled' ? 'pooled' : 'reused',
    data: wordsOf(finding, 'application-recoverable'),
  }),
});
