/*
 * The checks behind this rule, in src/analysis:
 *
 * - project/runner-comment.ts
 *
 * The faults of each version are in messages/runner-faults.ts.
 */
import { documentationUrl } from '../documentation-url.ts';
import { runnerFaultIn } from './messages/runner-faults.ts';
import type { Rule } from './create-rule.ts';
import { joined, recordDiagnostic } from './messages/diagnostics.ts';

const name = 'no-outdated-runner';

export const noOutdatedRunner: Rule = {
  name,
  meta: {
    type: 'problem',
    docs: {
      description:
        'disallow outdated versions of the module that the `runner` command generates, if they can lose or duplicate records',
      preset: 'recommended',
      warnsInRecommended: true,
      warnsInStrict: true,
      url: documentationUrl(name),
    },
    schema: [],
    messages: { outdated: '{{advice}}' },
  },
  create(context) {
    const fault = runnerFaultIn(context.sourceCode.text, context.filename);
    if (!fault) return {};
    return {
      Program() {
        // The first line of the comment with which a generated runner starts.
        const head = context.sourceCode.getAllComments().find(({ value }) => value.startsWith(' Runs Kafka'));
        if (!head) return;
        const advice = joined(fault);
        recordDiagnostic(context.sourceCode, {
          rule: name,
          start: head.loc.start,
          message: advice,
          ...fault,
        });
        context.report({ loc: head.loc, messageId: 'outdated', data: { advice } });
      },
    };
  },
  // It reads a comment, and takes no findings.
  kinds: [],
  text: () => '',
};
