/*
 * The checks behind this rule, in src/analysis:
 *
 * - results/notes/unchecked-transactions.ts
 * - results/notes/unchecked-causes.ts
 */
import {
  mayHaveUncheckedTransaction,
  reportedFindings,
  switchOn,
  uncheckedTransactionsOf,
} from '../analysis/index.ts';
import { documentationUrl } from '../documentation-url.ts';
import type { Rule } from './create-rule.ts';
import { recordDiagnostic } from './messages/diagnostics.ts';

const name = 'no-unchecked-transaction';

const BETWEEN_SENTENCES = /(?<=\.) (?=[A-Z])/;

export const noUncheckedTransaction: Rule = {
  name,
  meta: {
    type: 'suggestion',
    docs: {
      description: 'disallow transactions whose producer or work the analysis cannot follow',
      preset: 'strict',
      warnsInStrict: true,
      url: documentationUrl(name),
    },
    schema: [],
    messages: { unchecked: '{{advice}}' },
  },
  create(context) {
    const { sourceCode } = context;
    if (!mayHaveUncheckedTransaction(sourceCode, context)) return {};
    switchOn([], sourceCode, context);
    return {
      'Program:exit'() {
        // Skip the lines that another rule, or this one, has reported already.
        const lines = new Set(reportedFindings(sourceCode, context).map(({ node }) => node.loc.start.line));
        for (const { at, cause } of uncheckedTransactionsOf(sourceCode, context)) {
          if (lines.has(at.line)) continue;
          lines.add(at.line);

          const [problem = '', ...help] = cause.message.split(BETWEEN_SENTENCES);
          const start = sourceCode.getLocFromIndex(at.start);
          // A call with a callback is underlined only on its first line.
          const lineEnd = at.start + (sourceCode.lines[start.line - 1]?.length ?? 0) - start.column;
          const end = sourceCode.getLocFromIndex(Math.min(at.end, lineEnd));
          recordDiagnostic(sourceCode, {
            rule: name,
            start,
            problem,
            help: help.join(' '),
            message: cause.message,
          });
          context.report({ loc: { start, end }, messageId: 'unchecked', data: { advice: cause.message } });
        }
      },
    };
  },
  // It reports what could not be followed, and takes no findings.
  kinds: [],
  text: () => '',
};
