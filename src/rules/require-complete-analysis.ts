import { analysisOf, isFileSkipped } from '../analysis/index.js';
import { documentationUrl } from '../documentation-url.js';
import { AST_NODE_TYPES as T } from '../support/syntax/estree.js';
import { headOf, type Rule } from './create-rule.js';

const name = 'require-complete-analysis';

export const requireCompleteAnalysis: Rule = {
  name,
  meta: {
    type: 'suggestion',
    docs: {
      description: 'require transactions to stay within the limits of the analysis',
      preset: 'recommended',
      warnsInRecommended: true,
      url: documentationUrl(name),
    },
    schema: [],
    messages: {
      states:
        'More than {{maximum}} distinct states meet {{place}}, so mistakes in this transaction may go unreported. Give each producer a function of its own.',
      depth:
        'Calls nest more than {{maximum}} deep {{place}}, so mistakes in this transaction may go unreported. Shorten the chain of helpers.',
      steps:
        'The analysis reached its limit of steps {{place}}, so mistakes in this transaction may go unreported. Move other work out of the transaction, or let `kafka-transactions runner` handle its errors.',
      nesting:
        'The code nests deeper than the stack of the analysis allows, so this file was not checked. Move the deeply nested code to another file.',
      files:
        'The analysis reached its limit of {{maximum}} imported files at {{file}}, so mistakes may go unreported. Describe the wrapper in the `modules` setting.',
      size: 'The imported file {{file}} exceeds the limit of {{maximum}} bytes, so mistakes may go unreported. Split it, or describe it in the `modules` setting.',
    },
  },
  create: (context) =>
    isFileSkipped(context.sourceCode, context)
      ? {}
      : {
          'Program:exit'() {
            const { sourceCode } = context;
            for (const { kind, maximum, node, remote } of analysisOf(sourceCode, context)?.limits ?? [])
              context.report({
                loc: node.type === T.Program ? { line: 1, column: 0 } : headOf(node, sourceCode),
                messageId: kind,
                data: {
                  maximum: maximum?.toLocaleString('en-US'),
                  place: remote ? `in ${remote.file}:${remote.line}` : 'here',
                  file: remote?.file,
                },
              });
          },
        },
  // It reports limits, not findings.
  kinds: [],
  text: () => '',
};
