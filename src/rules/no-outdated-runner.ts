import { documentationUrl } from '../documentation-url.js';
import { runnerFaultIn } from '../analysis/project/runner-faults.js';
import type { Rule } from './create-rule.js';

const name = 'no-outdated-runner';

export const noOutdatedRunner: Rule = {
  name,
  meta: {
    type: 'problem',
    docs: {
      description: 'disallow printed runners that are known to lose or double records',
      preset: 'recommended',
      warnsInRecommended: true,
      warnsInStrict: true,
      url: documentationUrl(name),
    },
    schema: [],
    messages: { outdated: '{{advice}}' },
  },
  create(context) {
    const advice = runnerFaultIn(context.sourceCode.text, context.filename);
    if (!advice) return {};
    return {
      Program() {
        const head = context.sourceCode.getAllComments().find(({ value }) => value.startsWith(' Runs Kafka'));
        if (head) context.report({ loc: head.loc, messageId: 'outdated', data: { advice } });
      },
    };
  },
  // It reads a comment, and takes no findings.
  kinds: [],
  text: () => '',
};
