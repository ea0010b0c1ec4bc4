/*
 * Without its resend, a call fails after a timeout that it used to survive. That loses the records if the
 * code around it treats them as done:
 *
 *   try { await publish(message); } finally { channel.ack(message); }
 *
 * Callers are not judged: any caller of the transaction's function may do that. Verification finds the
 * handlers that catch the failure and continue.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isProcessExit } from '../../support/syntax/exits.js';
import { declaredFunction } from '../../support/syntax/function-references.js';
import { hasType, isFunction, isLoop, type FunctionNode } from '../../support/syntax/node-kinds.js';
import {
  discardOf,
  isChainCall,
  nextInChain,
  rejectionHandlerOf,
} from '../../support/syntax/promise-chain.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { childrenOf } from '../../support/syntax/walk.js';
import { operationsIn } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { effectsOf, type Effect } from '../effects.js';
import { isCalledOnlyByName, mentionsOf } from './possible-callers.js';
import { mayConsumeIterable } from './iteration.js';
import { managesProducer } from './producers.js';

const DISCARDING: readonly Effect[] = ['unknown', 'record', 'write', 'exit'];

const ancestorsInFunction = (source: Source, node: TSESTree.Node): TSESTree.Node[] =>
  source.getAncestors(node).filter((outer) => enclosingFunction(outer) === enclosingFunction(node));

/** The code of a node's function that runs after it fails: each `catch`, `finally`, or such a callback. */
function codeAfterFailure(source: Source, node: TSESTree.Node): TSESTree.Node[] {
  const all: TSESTree.Node[] = [];
  for (let call = nextInChain(node); call; call = nextInChain(call)) {
    const callback = calledMethod(call)?.name === 'finally' ? call.arguments[0] : rejectionHandlerOf(call);
    if (callback) all.push(declaredFunction(source, callback) ?? callback);
  }
  for (const outer of ancestorsInFunction(source, node)) {
    if (outer.type !== T.TryStatement) continue;
    if (outer.handler && contains(outer.block, node)) all.push(outer.handler.body);
    if (outer.finalizer) all.push(outer.finalizer);
  }
  return all;
}

/** The code of a call's function that may run before it, including its arguments. */
const codeBefore = (source: Source, call: TSESTree.Node): TSESTree.Node[] =>
  [...ancestorsInFunction(source, call), call]
    .flatMap((outer) => childrenOf(outer, source.visitorKeys))
    .filter((part) => part.range[1] <= call.range[0] || part.parent === call)
    .filter((part) => !isFunction(part) && part.type !== T.ImportDeclaration);

/** `process.exit(1)` passes a failure on, as a rethrow does. */
const exitsWithFailure = (node: TSESTree.Node): boolean =>
  node.type === T.CallExpression &&
  isProcessExit(node) &&
  node.arguments.some((code) => code.type === T.Literal && Number(code.value) > 0);

export function mayDropFailure(context: FixContext): boolean {
  const { finding, sourceCode } = context;
  const visited = new Set<FunctionNode>();
  const isHarmless = (node: TSESTree.Node): boolean =>
    managesProducer(context, node) || exitsWithFailure(node);

  /**
   * Any unknown call may be an `ack(message)` or a `queue.pop()`, and any write a `buffer = []`. So may a
   * call that only has a logger's name, such as `eventLog.drain()`.
   */
  function mayDiscardInput(code: TSESTree.Node): boolean {
    let mayConsume = false;
    const effects = effectsOf(context, code, sourceCode, (node, source) => {
      mayConsume ||= mayConsumeIterable(source, node);
      return isHarmless(node);
    });
    return DISCARDING.some((effect) => effects.has(effect)) || mayConsume;
  }

  /** Whether a `try` around the whole retry has a handler after which its function may go on to such code. */
  const mayDiscardAfter = (outer: TSESTree.Node): boolean =>
    outer.type === T.TryStatement &&
    outer.handler !== null &&
    contains(outer.block, finding.node) &&
    outer.handler.body.body.at(-1)?.type !== T.ThrowStatement &&
    ancestorsInFunction(sourceCode, outer)
      .flatMap((around) => childrenOf(around, sourceCode.visitorKeys))
      .some((next) => next.range[0] >= outer.range[1] && mayDiscardInput(next));

  const mayDiscardAround = (call: TSESTree.Node): boolean =>
    ancestorsInFunction(sourceCode, call).some((outer) => outer.type === T.ForOfStatement && outer.await) ||
    ancestorsInFunction(sourceCode, call).some(mayDiscardAfter) ||
    // The rest of a loop runs before the send of its next iteration.
    ancestorsInFunction(sourceCode, call).filter(isLoop).some(mayDiscardInput) ||
    codeBefore(sourceCode, call).some(mayDiscardInput) ||
    // A name, as in `.finally(ack)`, stands for unknown code.
    codeAfterFailure(sourceCode, call).some(
      (code) => hasType(code, [T.Identifier, T.MemberExpression]) || mayDiscardInput(code),
    );

  /** Goes from a helper such as `sendWithRetry(tx)` up to the function that begins the transaction. */
  function isDroppedAround(node: TSESTree.Node): boolean {
    if (mayDiscardAround(node)) return true;
    const fn = enclosingFunction(node);
    if (!fn || visited.has(fn)) return false;
    visited.add(fn);
    if (fn.params.some(mayDiscardInput)) return true;
    if (childrenOf(fn.parent, sourceCode.visitorKeys).some(({ type }) => type === T.Decorator)) return true;
    const begins = operationsIn(context, fn).includes('begin');
    const mentions = mentionsOf(sourceCode, fn);
    if (mentions.length === 0) return !isCalledOnlyByName(sourceCode, fn);
    return mentions.some((use) => {
      const { parent: call } = use;
      if (begins || call?.type !== T.CallExpression || (call.callee !== use && !isChainCall(call))) {
        return true;
      }
      if (contains(fn, call)) return codeBefore(sourceCode, call).some(mayDiscardInput);
      return discardOf(call) !== undefined || isDroppedAround(call);
    });
  }

  const { node, call } = finding;
  return enclosingFunction(call) === enclosingFunction(node)
    ? isDroppedAround(call)
    : mayDiscardAround(call) || isDroppedAround(node);
}
