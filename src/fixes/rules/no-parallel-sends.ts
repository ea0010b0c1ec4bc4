import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import { globalPathOf } from '../../support/syntax/variables.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { inTurn } from '../editing/in-turn.ts';
import { awaitingStatement } from '../editing/statements.ts';

/**
 * Rewrites the statement `await Promise.all(...)`, over a `map` or an array of calls, so that it awaits one
 * call at a time.
 */
export function sentInTurn({ finding: { node }, sourceCode }: FixContext): Candidate<'inTurn'>[] {
  const list = node.parent?.type === T.ArrayExpression ? node.parent : node;
  const all = list.parent;
  if (all?.type !== T.CallExpression || globalPathOf(sourceCode, all.callee) !== 'Promise.all') return [];
  const statement = awaitingStatement(all);
  const change = statement && inTurn(sourceCode, list, statement);
  return change ? [{ change, messageId: 'inTurn' }] : [];
}
