/*
 * Writes the default of a handler that `--fix` may complete. The old default keeps its log lines:
 *
 *   } else {
 *     console.error(error);
 *     await producer.close(); // added, if another branch closes the producer
 *     throw error; // added
 *   }
 */
import type { Candidate, FixContext } from '../candidate.ts';
import { replaced } from '../editing/change.ts';
import { defaultOf, isBareExit, linesOf } from '../editing/default-of.ts';
import { indentAt, layoutOf } from '../editing/layout.ts';
import { safeDefaultOf } from '../preconditions/safe-default.ts';
import { statementListOf } from '../editing/statements.ts';

export function addedDefault(context: FixContext): Candidate<'makeDefault' | 'rethrow'>[] {
  const { sourceCode } = context;
  const found = safeDefaultOf(context);
  if (!found) return [];
  const { handler, errorName, last, close } = found;
  const { newline, semicolon } = layoutOf(sourceCode);
  const lines = [...(close ? linesOf(sourceCode, close) : []), `throw ${errorName}${semicolon}`];
  const { statements, add } = defaultOf(sourceCode, last);
  const exit = statements.find(isBareExit);
  // `else return;` has no braces, so it has room for one statement only.
  if (exit && !statementListOf(exit) && lines.length > 1) return [];
  // The `throw` takes the place of a `break` or a `return`.
  const change = exit
    ? [replaced(exit.range, lines.join(newline + indentAt(sourceCode, exit.range[0])))]
    : add(lines);
  return [
    {
      change,
      autofix: { is: 'add-default' },
      messageId: close ? 'makeDefault' : 'rethrow',
      data: { name: errorName },
      recovery: close && 'any',
      raisesAt: handler.parent,
      isRepair: true,
    },
  ];
}
