import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { exitsOf } from '../../syntax/exits.js';
import { calledMethod } from '../../syntax/static-name.js';
import type { Candidate, FixContext } from '../candidate.js';
import { replaced, type Piece } from '../editing/change.js';
import { indentAt, layoutOf, reindented } from '../editing/layout.js';
import { hasCommentOutside, listOf, onlyExpression } from '../editing/statements.js';

type Source = FixContext['sourceCode'];

/** Rewrites the statement `await Promise.all(...)`, over a `map` or an array of calls, so that it awaits one call at a time. */
export function sentInTurn({ finding: { node }, sourceCode }: FixContext): Candidate<'inTurn'>[] {
  const list = node.parent?.type === T.ArrayExpression ? node.parent : node;
  const all = list.parent;
  if (all?.type !== T.CallExpression || sourceCode.getText(all.callee) !== 'Promise.all') return [];
  const statement = all.parent.parent;
  if (all.parent.type !== T.AwaitExpression || statement?.type !== T.ExpressionStatement) return [];
  const indent = indentAt(sourceCode, statement.range[0]);
  const pieces =
    list.type === T.ArrayExpression
      ? listOf(statement) && awaitedInTurn(sourceCode, list.elements, indent)
      : asLoop(sourceCode, list, indent);
  const kept = pieces?.filter((piece) => typeof piece !== 'string') ?? [];
  if (!pieces || hasCommentOutside(sourceCode, statement.range, kept)) return [];
  return [{ change: [replaced(statement.range, ...pieces)], isSafe: false, messageId: 'inTurn' }];
}

const moved = (source: Source, { range }: TSESTree.Node, indent: string): Piece[] =>
  reindented(source, range, indentAt(source, range[0]), indent);

/** Only calls: a promise that has been started before could reject while nothing waits for it. */
function awaitedInTurn(
  source: Source,
  calls: readonly (TSESTree.Node | null)[],
  indent: string,
): Piece[] | undefined {
  const { newline, semicolon } = layoutOf(source);
  if (!calls.every((call) => call?.type === T.CallExpression)) return undefined;
  return calls
    .flatMap((call) => [newline + indent, 'await ', ...moved(source, call, indent), semicolon])
    .slice(1);
}

function loopBody(source: Source, fn: TSESTree.ArrowFunctionExpression, indent: string): Piece[] | undefined {
  const { body } = fn;
  if (body.type === T.BlockStatement && exitsOf(body.body).every(({ type }) => type !== T.ReturnStatement))
    return moved(source, body, indent);
  const { newline, indent: level } = layoutOf(source);
  const result = onlyExpression(fn) ?? null;
  const call = result?.type === T.AwaitExpression ? result.argument : result;
  const statement = awaitedInTurn(source, [call], indent + level);
  return statement && [`{${newline}${indent}${level}`, ...statement, `${newline}${indent}}`];
}

function asLoop(source: Source, call: TSESTree.Node, indent: string): Piece[] | undefined {
  const method = calledMethod(call);
  const fn = call.type === T.CallExpression ? call.arguments[0] : undefined;
  if (method?.name !== 'map' || fn?.type !== T.ArrowFunctionExpression) return undefined;
  const [item, index] = fn.params;
  if (!item || index || item.type === T.TSParameterProperty) return undefined;
  const isAssigned = source
    .getDeclaredVariables(fn)
    .some(({ references }) => references.some((one) => one.isWrite()));
  if (isAssigned) return undefined;
  const binding: Piece = [item.range[0], item.typeAnnotation?.range[0] ?? item.range[1]];
  const body = loopBody(source, fn, indent);
  return body && ['for (const ', binding, ' of ', method.receiver.range, ') ', ...body];
}
