/*
 * Without its resend, a call fails after a timeout that it used to survive. That loses the records if the
 * code around it treats them as done:
 *
 *   try { await publish(message); } finally { channel.ack(message); }
 *
 * Any caller may do that too, so the autofix that removes a resend needs a function that nothing calls.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isProcessExit } from '../../support/syntax/exits.ts';
import { declaredFunction } from '../../support/syntax/function-references.ts';
import { hasType, isFunction, isLoop } from '../../support/syntax/node-kinds.ts';
import { nextInChain, rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { childrenOf } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { effectsOf, type Effect } from '../effects.ts';
import { isCalledOnlyByName, mayBeCalledByOtherFile, namesakesOf } from './possible-callers.ts';
import { mayConsumeIterable } from './iteration.ts';
import { managesProducer } from './producers.ts';

const DISCARDING_EFFECTS: readonly Effect[] = ['unknown', 'record', 'write', 'exit'];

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

/** The code of a statement's function that follows it, in its block or in an outer one. */
const codeAfter = (source: Source, statement: TSESTree.Node): TSESTree.Node[] =>
  ancestorsInFunction(source, statement)
    .flatMap((outer) => childrenOf(outer, source.visitorKeys))
    .filter((part) => part.range[0] >= statement.range[1]);

/** `process.exit(1)` passes a failure on, as a rethrow does. */
const exitsWithFailure = (node: TSESTree.Node): boolean =>
  node.type === T.CallExpression &&
  isProcessExit(node) &&
  node.arguments.some((code) => code.type === T.Literal && Number(code.value) > 0);

const isHarmless = (context: FixContext, node: TSESTree.Node): boolean =>
  managesProducer(context, node) || exitsWithFailure(node);

const isForAwait = (node: TSESTree.Node): boolean => node.type === T.ForOfStatement && node.await;

/** Whether a node is a `try` around `inner`, with a handler that does not end in a `throw`. */
const mayContinueAfterFailure = (node: TSESTree.Node, inner: TSESTree.Node): boolean =>
  node.type === T.TryStatement &&
  node.handler !== null &&
  contains(node.block, inner) &&
  node.handler.body.body.at(-1)?.type !== T.ThrowStatement;

/** A name whose function was not found, as in `.finally(ack)`, stands for unknown code. */
const isUnknownCallback = (code: TSESTree.Node): boolean => hasType(code, [T.Identifier, T.MemberExpression]);

/**
 * Whether some code may discard the records, or mark them as done. Any unknown call may be an `ack(message)`
 * or a `queue.pop()`, and any write a `buffer = []`. So may a call that only has a logger's name, such as
 * `eventLog.drain()`.
 */
function mayDiscardInput(context: FixContext, code: TSESTree.Node): boolean {
  let mayConsumeIterator = false;
  const effects = effectsOf(context, code, context.sourceCode, (node, source) => {
    mayConsumeIterator ||= mayConsumeIterable(source, node);
    return isHarmless(context, node);
  });
  return DISCARDING_EFFECTS.some((effect) => effects.has(effect)) || mayConsumeIterator;
}

/** Whether the function that contains a call may discard its records, before the call or after it fails. */
function mayDiscardAround(context: FixContext, call: TSESTree.Node): boolean {
  const { finding, sourceCode } = context;
  const mayDiscard = (code: TSESTree.Node): boolean => mayDiscardInput(context, code);
  const ancestors = ancestorsInFunction(sourceCode, call);

  // `for await (const record of stream)` has taken the record from its source.
  if (ancestors.some(isForAwait)) return true;

  // `try { … } catch (error) { failure = error; } channel.ack();`, with the whole retry in the `try`
  const continuingTries = ancestors.filter((outer) => mayContinueAfterFailure(outer, finding.node));
  if (continuingTries.some((statement) => codeAfter(sourceCode, statement).some(mayDiscard))) return true;

  // All of a loop counts, because its end runs before the send of the next iteration.
  if (ancestors.filter(isLoop).some(mayDiscard)) return true;
  if (codeBefore(sourceCode, call).some(mayDiscard)) return true;

  return codeAfterFailure(sourceCode, call).some((code) => isUnknownCallback(code) || mayDiscard(code));
}

/** Whether the records of a finding's send may be lost once that send is not repeated. */
export function mayDiscardRecords(context: FixContext): boolean {
  const { finding, sourceCode } = context;
  if (mayDiscardAround(context, finding.call) || mayBeCalledByOtherFile(context, finding.node)) return true;
  const fn = enclosingFunction(finding.call);
  if (!fn) return false;

  // `function publish(messages = buffer.splice(0))`
  if (fn.params.some((parameter) => mayDiscardInput(context, parameter))) return true;
  if (namesakesOf(sourceCode, fn).some((name) => declaredFunction(sourceCode, name) === fn)) return true;
  // `table[kind](pending.pop())` calls a function without mentioning it.
  return !isCalledOnlyByName(sourceCode, fn);
}
