/* What a handler does with its error, as far as a fix must preserve it. */
import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { exitsOf } from '../../syntax/exits.js';
import { lastNameOf } from '../../syntax/static-name.js';
import type { FixContext } from '../candidate.js';
import { isInert } from './effects.js';

/** Whether a handler only aborts, logs and rethrows, so that an error takes the same path without it. */
export function isPlainHandler(context: FixContext, handler: TSESTree.CatchClause): boolean {
  const { param, body } = handler;
  if (param?.type !== T.Identifier || !isInert(context, body)) return false;
  return exitsOf(body.body).every(
    (exit) => exit.type === T.ThrowStatement && throwsOnly(exit.argument, param.name),
  );
}

/** Whether an expression is the caught error, or an error that lists it together with that of the abort. */
export function throwsOnly(argument: TSESTree.Expression | null, name: string): boolean {
  if (argument?.type === T.Identifier && argument.name === name) return true;
  return argument?.type === T.NewExpression && lastNameOf(argument.callee) === 'AggregateError';
}
