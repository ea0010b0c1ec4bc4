import { enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.js';
import { isAbsentValue, isFunction, type FunctionNode } from '../../support/syntax/node-kinds.js';
import { parametersOf } from '../../support/syntax/parameters.js';
import { chainEnd, discardOf, rejectionHandlerOf } from '../../support/syntax/promise-chain.js';
import { isGlobalName, variableOf } from '../../support/syntax/variables.js';
import { alternatives, named, type Candidate, type FixContext } from '../candidate.js';
import { inserted, replaced } from '../editing/change.js';
import { endingWith, rethrown } from '../editing/rethrow.js';
import { lastExpression } from '../editing/statements.js';
import { defaultRecovery } from '../repairs/default-recovery.js';
import { wholeHandler, type WholeHandlerIds } from './no-abort-after-commit/whole-handler.js';

type MessageIds = 'rethrow' | 'removeCatch' | 'makeDefault' | 'exitCode' | 'callBack' | WholeHandlerIds;

/** Surfaces a swallowed error in the way that its handler allows: by a throw, a callback or the exit code. */
export function surfaced(context: FixContext): Candidate<MessageIds>[] {
  const { node, detail } = context.finding;
  const defaults = named('makeDefault', defaultRecovery(context));
  if (detail === 'skipped') return defaults;
  const others = isFunction(node) ? fromFunction(context, node) : rethrown(context, node);
  return alternatives<MessageIds>([...wholeHandler(context), ...defaults, ...others]);
}

function fromFunction(context: FixContext, node: FunctionNode): Candidate<MessageIds>[] {
  const call = node.parent;
  if (call.type !== T.CallExpression) return [];
  if (rejectionHandlerOf(call) !== node) return fromCallback(context, node);
  return discardOf(chainEnd(call)) && !enclosingFunction(call)
    ? exitCode(context, node)
    : rethrown(context, node);
}

/** Sets the exit code in `main().catch(...)` at the end of a script. */
function exitCode({ sourceCode }: FixContext, fn: FunctionNode): Candidate<MessageIds>[] {
  const change =
    isGlobalName(sourceCode, 'process', fn) && endingWith(sourceCode, fn, 'process.exitCode = 1');
  return change ? [{ change, messageId: 'exitCode' }] : [];
}

/** Passes the error on where an error-first callback ends by calling back without it. */
function fromCallback({ sourceCode }: FixContext, fn: FunctionNode): Candidate<MessageIds>[] {
  const [param] = parametersOf(fn);
  const call = lastExpression(fn);
  if (param?.type !== T.Identifier || call?.type !== T.CallExpression) return [];
  // The callback of an enclosing function is its last parameter.
  const [definition] = variableOf(sourceCode, call.callee)?.defs ?? [];
  if (!definition || !isFunction(definition.node) || definition.node.params.at(-1) !== definition.name)
    return [];
  const [first] = call.arguments;
  if (first && !isAbsentValue(first)) return [];
  const edit = first ? replaced(first.range, param.name) : inserted(call.range[1] - 1, param.name);
  return [{ change: [edit], messageId: 'callBack', data: { name: param.name } }];
}
