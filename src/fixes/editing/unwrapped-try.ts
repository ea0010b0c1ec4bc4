import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import type { Source } from '../candidate.js';
import { removed, replaced, textOf, type Change } from './change.js';
import { moved } from './layout.js';
import {
  declaresNames,
  isThrowOf,
  keepingComments,
  listOf,
  separatorBefore,
  unblocked,
  type StatementList,
} from './statements.js';

/** Whether some statements only rethrow the parameter of a handler. */
export const isRethrow = (statements: StatementList, error: TSESTree.Node | null | undefined): boolean =>
  statements.length === 1 && error?.type === T.Identifier && isThrowOf(statements[0], error.name);

/** Whether a handler would only rethrow after some edits inside it. */
export function isOnlyRethrowAfter(
  source: Source,
  { param, body }: TSESTree.CatchClause,
  edits: Change,
): boolean {
  const text = moved(source, body.range, '', edits)
    .map((piece) => textOf(source.text, piece))
    .join('');
  return param?.type === T.Identifier && text.replaceAll(/[\s;{}]/g, '') === `throw${param.name}`;
}

/** Removes a `catch`, and the `try` too unless it has a `finally`. Undefined if a comment would be lost, or the block declares names. */
export function unwrappedTry(source: Source, attempt: TSESTree.TryStatement): Change | undefined {
  const { block, handler, finalizer } = attempt;
  if (finalizer && handler) return keepingComments(source, [removed([block.range[1], handler.range[1]])]);
  if (declaresNames(block.body) || !listOf(attempt) || block.body.length === 0) return undefined;
  const last = block.body.at(-1);
  const separator = last ? separatorBefore(source, last, source.getTokenAfter(attempt)) : '';
  return keepingComments(source, [replaced(attempt.range, ...unblocked(source, block, attempt), separator)]);
}
