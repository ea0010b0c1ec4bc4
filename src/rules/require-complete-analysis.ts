/*
 * The checks behind this rule, in src/analysis:
 *
 * - coverage-limits.ts
 * - results/reached-limits.ts
 */
import { MAX_SOURCE_BYTES } from '../analysis/coverage-limits.ts';
import { analysisOf, hasOversizedTransaction, isFileSkipped } from '../analysis/index.ts';
import type { ReachedLimit } from '../analysis/result.ts';
import { documentationUrl } from '../documentation-url.ts';
import { AST_NODE_TYPES as T } from '../support/syntax/estree.ts';
import { headOf, type Rule } from './create-rule.ts';
import { joined, recordDiagnostic, templatesOf, wordingWith, type Wording } from './messages/diagnostics.ts';
import { placeRelativeTo } from './messages/relative-places.ts';

const name = 'require-complete-analysis';

/** `length` is the limit on the linted file itself, which is then not analysed at all. */
type Limit = Omit<ReachedLimit, 'kind'> & { readonly kind: ReachedLimit['kind'] | 'length' };

const MESSAGES: Record<Limit['kind'], Wording> = {
  states: {
    problem:
      'This transaction has too many paths to analyse (more than {{maximum}} {{place}}), so mistakes in it may go unreported.',
    help: 'Move each transaction, with its error handling, into a short function that does nothing else.',
  },
  depth: {
    problem:
      'Calls nest more than {{maximum}} deep {{place}}, so mistakes in this transaction may go unreported.',
    help: 'Shorten the chain of helpers.',
  },
  steps: {
    problem:
      'The analysis reached its step limit {{place}}, so mistakes in this transaction may go unreported.',
    help: 'Move code that does not use Kafka out of the transaction, or use the module that `kafka-transactions runner` generates.',
  },
  rows: {
    problem:
      'The error table that is searched {{place}} has more than {{maximum}} rows or takes too many steps to evaluate, so a wrong default may go unreported.',
    help: 'List only the errors that need no new producer, and recover from all others.',
  },
  recursion: {
    problem:
      'The analysis stopped following an error at the recursive call {{place}}, so mistakes in its handling may go unreported.',
    help: 'Handle the error before this call, or use a loop instead of recursion.',
  },
  nesting: {
    problem: 'The code nests deeper than the stack of the analysis allows, so this file was not checked.',
    help: 'Move the deeply nested code to another file.',
  },
  files: {
    problem:
      'The analysis reached its limit of {{maximum}} imported files at {{file}}, so mistakes may go unreported.',
    help: 'Describe the wrapper in the `modules` setting.',
  },
  size: {
    problem:
      'The imported file {{file}} exceeds the limit of {{maximum}} bytes, so mistakes may go unreported.',
    help: 'Split it, or describe it in the `modules` setting.',
  },
  length: {
    problem: 'This file exceeds the limit of {{maximum}} bytes, so its transactions were not checked.',
    help: 'Move them to a smaller file, or ignore this one if it is generated.',
  },
};

const placeholdersOf = ({ maximum, remote }: Limit): Record<string, string | undefined> => ({
  maximum: maximum?.toLocaleString('en-US'),
  place: remote ? `in ${remote.file}:${remote.line}` : 'here',
  file: remote?.file,
});

function textsOf(limit: Limit): Wording & { readonly message: string } {
  const wording = wordingWith(MESSAGES[limit.kind], placeholdersOf(limit));
  return { ...wording, message: joined(wording) };
}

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
    messages: templatesOf(MESSAGES),
  },
  create(context) {
    const { sourceCode } = context;
    const isOversized = hasOversizedTransaction(sourceCode, context);
    if (isFileSkipped(sourceCode, context) && !isOversized) return {};
    return {
      'Program:exit'(program) {
        const limits: readonly Limit[] = isOversized
          ? [{ kind: 'length', maximum: MAX_SOURCE_BYTES, node: program, remote: undefined }]
          : (analysisOf(sourceCode, context)?.limits ?? []);
        for (const limit of limits) {
          const { kind, node, remote, isInCaller } = limit;
          // Only a caller of a transaction was cut off. `check` prints a note for that.
          if (isInCaller) continue;

          // A limit of the whole file is reported at its start.
          const head = node.type === T.Program ? undefined : headOf(node, sourceCode);
          const start = head?.start ?? { line: 1, column: 0 };
          recordDiagnostic(sourceCode, {
            rule: name,
            start,
            ...textsOf(limit),
            relativeTo: (folder) => textsOf({ ...limit, remote: placeRelativeTo(folder, remote) }),
          });
          context.report({ loc: head ?? start, messageId: kind, data: placeholdersOf(limit) });
        }
      },
    };
  },
  // It reports limits, not findings.
  kinds: [],
  text: () => '',
};
