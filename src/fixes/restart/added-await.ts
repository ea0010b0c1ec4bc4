/*
 * A restart adds `await` to a begin that lacks it. Other code can then run before the send, where none could:
 *
 *   producer.beginTransaction();
 *   isBusy = true;               // would be set too late to keep a second call out
 *
 *   const done = publish(buffer);
 *   buffer.length = 0;           // would be emptied before it is sent
 */
import { enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { chainEnd } from '../../support/syntax/promise-chain.js';
import { declaredName, lastNameOf } from '../../support/syntax/static-name.js';
import { isAwaited } from '../../support/syntax/usage.js';
import type { FixContext, Source } from '../candidate.js';
import { statementsBefore } from '../editing/statements.js';
import { doesOnly, mayDo } from '../effects.js';
import { allNodesOf } from './references.js';
import type { Retry } from './retry.js';

/** Whether the code after a call can run before its promise settles. */
function goesOnAfter(call: TSESTree.Node): boolean {
  const { parent } = chainEnd(call);
  const isResult = parent?.type === T.ReturnStatement || parent?.type === T.ArrowFunctionExpression;
  return !isResult && !isAwaited(chainEnd(call));
}

/** @param filesWith - Gives the project's files that have a word. */
export function delaysOtherCode(
  context: FixContext,
  { begin, send }: Retry,
  filesWith: (word: string) => readonly (Source | undefined)[],
): boolean {
  if (isAwaited(begin)) return false;
  const isQuiet = (statement: TSESTree.Node): boolean =>
    doesOnly(context, statement, 'compute', 'log') ||
    (statement.type === T.VariableDeclaration && !mayDo(context, statement, 'write'));
  if (!statementsBefore(send, begin.range[1]).every(isQuiet)) return true;
  const name = declaredName(enclosingFunction(send) ?? send);
  const isEarlyCall = (node: TSESTree.Node): boolean =>
    node.type === T.CallExpression && lastNameOf(node.callee) === name && goesOnAfter(node);
  const sources = name === undefined ? [] : [context.sourceCode, ...filesWith(name)];
  return sources.some((source) => !source || allNodesOf(source).some(isEarlyCall));
}
