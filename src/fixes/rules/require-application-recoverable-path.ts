import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import { enclosingFunction } from '../../syntax/enclosing.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { parametersOf } from '../../syntax/parameters.js';
import { chainEnd, discardOf, rejectionHandlerOf } from '../../syntax/promise-chain.js';
import { isGlobalName, variableOf } from '../../syntax/variables.js';
import type { Candidate, FixContext } from '../candidate.js';
import { inserted, replaced } from '../editing/change.js';
import { rethrown } from '../editing/rethrow.js';
import { appended } from '../editing/statements.js';

type MessageIds = 'rethrow' | 'removeCatch' | 'exitCode' | 'callBack';

/** Surfaces a swallowed error in the way that its handler allows: by a throw, a callback or the exit code. */
export function surfaced(context: FixContext): Candidate<MessageIds>[] {
  const { node } = context.finding;
  if (!isFunction(node)) return rethrown(context, node);
  const call = node.parent;
  if (call.type !== T.CallExpression) return [];
  if (rejectionHandlerOf(call) !== node) return fromCallback(context, node);
  return discardOf(chainEnd(call)) && !enclosingFunction(call)
    ? exitCode(context, node)
    : rethrown(context, node);
}

/** Sets the exit code in `main().catch(...)` at the end of a script. */
function exitCode({ sourceCode }: FixContext, fn: FunctionNode): Candidate<MessageIds>[] {
  if (fn.body.type !== T.BlockStatement || !isGlobalName(sourceCode, 'process', fn)) return [];
  return [
    {
      change: [appended(sourceCode, fn.body, 'process.exitCode = 1')],
      isSafe: false,
      messageId: 'exitCode',
    },
  ];
}

/** Passes the error on where an error-first callback ends by calling back without it. */
function fromCallback({ sourceCode }: FixContext, fn: FunctionNode): Candidate<MessageIds>[] {
  if (fn.body.type !== T.BlockStatement) return [];
  const [param] = parametersOf(fn);
  if (param?.type !== T.Identifier) return [];
  const last = fn.body.body.at(-1);
  const expression =
    last?.type === T.ExpressionStatement
      ? last.expression
      : last?.type === T.ReturnStatement
        ? last.argument
        : null;
  if (expression?.type !== T.CallExpression) return [];
  // The callback of an enclosing function is its last parameter.
  const [definition] = variableOf(sourceCode, expression.callee)?.defs ?? [];
  if (!definition || !isFunction(definition.node) || definition.node.params.at(-1) !== definition.name)
    return [];
  const [first] = expression.arguments;
  const isEmptyCall = expression.arguments.length === 0;
  const isNull =
    first !== undefined &&
    ((first.type === T.Literal && first.value === null) ||
      (first.type === T.Identifier && first.name === 'undefined'));
  if (!isEmptyCall && !isNull) return [];
  const open = sourceCode.getTokenAfter(expression.callee, (token) => token.value === '(');
  if (!open) return [];
  return [
    {
      change: [isNull ? replaced(first.range, param.name) : inserted(open.range[1], param.name)],
      isSafe: false,
      messageId: 'callBack',
      data: { name: param.name },
    },
  ];
}
