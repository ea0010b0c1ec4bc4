/*
 * Without its resend, a call fails after a timeout that it used to survive. That loses the records if the
 * code around it treats them as done:
 *
 *   try { await publish(message); } finally { channel.ack(message); }
 *
 * This follows the failure through the linted file. Verification finds the handlers that catch it and
 * continue.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { declaredFunction } from '../../support/syntax/function-references.js';
import type { FunctionNode } from '../../support/syntax/node-kinds.js';
import {
  discardOf,
  isChainCall,
  nextInChain,
  rejectionHandlerOf,
} from '../../support/syntax/promise-chain.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { usesOf } from '../../support/syntax/variables.js';
import { localCallee, operationsIn, performs } from '../calls.js';
import type { FixContext } from '../candidate.js';
import { doesOnly, mayDo, PASSIVE } from '../effects.js';
import { mentionsOf } from './callers.js';
import { bound, isGivenToConsumer } from './consumers.js';

/** Code that runs after a failure: a `catch`, a `finally`, or the callback of such a method. */
interface Continuation {
  readonly code: TSESTree.Node;
  readonly isFinally: boolean;
}

/** The continuations of a failure at a node, within its function. */
function continuationsOf({ sourceCode }: FixContext, node: TSESTree.Node): Continuation[] {
  const all: Continuation[] = [];
  for (let call = nextInChain(node); call; call = nextInChain(call)) {
    const isFinally = calledMethod(call)?.name === 'finally';
    const callback = isFinally ? call.arguments[0] : rejectionHandlerOf(call);
    if (callback) all.push({ code: declaredFunction(sourceCode, callback)?.body ?? callback, isFinally });
  }
  for (const outer of sourceCode.getAncestors(node)) {
    if (outer.type !== T.TryStatement || enclosingFunction(outer) !== enclosingFunction(node)) continue;
    const { block, handler, finalizer } = outer;
    if (handler && contains(block, node)) all.push({ code: handler.body, isFinally: false });
    if (finalizer) all.push({ code: finalizer, isFinally: true });
  }
  return all;
}

const isAssignment = (statement: TSESTree.Node): boolean =>
  statement.type === T.ExpressionStatement && statement.expression.type === T.AssignmentExpression;

/**
 * Whether a continuation may acknowledge or discard the work. The `catch` of the transaction itself is its
 * recovery, and so is a statement that closes the client, or `producer = create()` in a caller's `catch`.
 */
function maySettleWork(context: FixContext, { code, isFinally }: Continuation): boolean {
  const fn = enclosingFunction(code) ?? context.sourceCode.ast;
  if (!isFinally && performs(context, fn, 'begin', 'send', 'abort')) return false;
  // `.finally(ack)`
  if (code.type === T.Identifier || code.type === T.MemberExpression) return true;
  return (code.type === T.BlockStatement ? code.body : [code])
    .filter((statement) => !operationsIn(context, statement).includes('close'))
    .some((statement) =>
      isFinally
        ? !doesOnly(context, statement, ...PASSIVE, 'abort')
        : !isAssignment(statement) && mayDo(context, statement, 'unknown'),
    );
}

export function mayDropFailure(context: FixContext): boolean {
  const { analysis, finding, sourceCode } = context;
  const visited = new Set<FunctionNode>();

  function isDroppedFrom(node: TSESTree.Node): boolean {
    if (continuationsOf(context, node).some((next) => maySettleWork(context, next))) return true;
    const fn = enclosingFunction(node);
    if (!fn || visited.has(fn)) return false;
    visited.add(fn);
    return mentionsOf(sourceCode, fn).map(bound).some(isDroppedBy);
  }

  /** A function that is stored, or given to a timer, a server or a library, has unknown callers. */
  function isDroppedBy(use: TSESTree.Node): boolean {
    const { parent: call } = use;
    if (call?.type !== T.CallExpression) return !isGivenToConsumer(use);
    if (analysis.operationsAt(call).size === 0 && !isChainCall(call)) return true;
    if (discardOf(call) && enclosingFunction(call)) return true;
    // `withLock(publish)` calls it through a parameter.
    const wrapper = call.callee === use ? undefined : localCallee(context, call);
    const parameter = wrapper?.params[call.arguments.findIndex((argument) => argument === use)];
    const calls = usesOf(sourceCode, parameter).flatMap(({ parent }) => parent ?? []);
    return [call, ...calls].some(isDroppedFrom);
  }

  return isDroppedFrom(finding.node);
}
