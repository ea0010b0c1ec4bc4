import { profileOf } from '../../clients/index.js';
import { contains, enclosingCatch, enclosingFunction, enclosingTry } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { declaredFunction } from '../../syntax/function-references.js';
import { isFunction, isLoop, type FunctionNode, type LoopNode } from '../../syntax/node-kinds.js';
import { calledMethod, memberName, staticName } from '../../syntax/static-name.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import { isAwaited } from '../../syntax/usage.js';
import { resolved } from '../../syntax/variables.js';
import { someNode, walk } from '../../syntax/walk.js';
import type { Operation } from '../../taxonomy/index.js';
import { reachableFrom } from '../../work-list.js';
import { LOSES_RECOVERY, NEEDS_REVIEW, safeIf, type Applicability } from '../applicability.js';
import { limited, type Candidate, type FixContext } from '../candidate.js';
import { removed, replaced } from '../editing/change.js';
import { indentAt, moved } from '../editing/layout.js';
import { namesIn } from '../editing/names.js';
import { onlyExpression } from '../editing/statements.js';
import { withoutLoop } from '../editing/without-loop.js';
import { withoutRepeat } from '../editing/without-repeat.js';
import { hasExternalEffects, isInert, localCallee, reaches } from '../preconditions/effects.js';
import { propagationFrom } from '../preconditions/rejection.js';

type MessageIds = 'sendOnce' | 'throwInstead';

const SEND: ReadonlySet<Operation> = new Set(['send']);

/** Removes the retry of a transactional send, so that the first error propagates to the code that aborts. */
export function singleSend(context: FixContext): Candidate<MessageIds>[] {
  const { node, call } = context.finding;
  const from = (
    place: TSESTree.Node,
    candidates: readonly Candidate<MessageIds>[],
  ): Candidate<MessageIds>[] =>
    candidates.length > 0 ? limited(candidates, safetyOfFirstError(context, place)) : [];
  if (isLoop(node) && sendsDirectly(context, node, call))
    return from(
      node,
      withoutLoop(context, node).map((one) => ({ ...one, messageId: 'sendOnce' })),
    );
  if (node.type !== T.CallExpression) return [];
  return [
    ...from(enclosingFunction(node)?.parent ?? node, withoutHandler(context, node)),
    ...from(node, withoutHelper(context, node)),
    ...from(
      enclosingCatch(node)?.parent ?? node,
      withoutRepeat(context, node).map((one) => ({ ...one, messageId: 'throwInstead' })),
    ),
  ];
}

/** Whether the first error of the send may leave the retry at a place. */
function safetyOfFirstError(context: FixContext, place: TSESTree.Node): Applicability {
  const { analysis, finding, sourceCode } = context;
  if (waitsForQueue(context)) return LOSES_RECOVERY;
  // A full queue is the usual error of a synchronous `produce`.
  const isSync = analysis.sources.some(({ id, style }) => id === finding.error && style === 'sync');
  if ((isSync && finding.client === 'rdkafka') || sourceCode.text.includes('QUEUE_FULL')) return NEEDS_REVIEW;
  // That unknown callers expect the error is not enough where the transaction is not theirs to abort.
  const beginsHere = analysis.sources.some(({ operation }) => operation === 'begin');
  return safeIf(
    reachesCleanUp(context, place) || propagationFrom(context, place, beginsHere).tier === 'autofix',
  );
}

/** Whether the failure of the last attempt already goes to a handler that aborts or closes. That of the first then does the same. */
function reachesCleanUp(context: FixContext, place: TSESTree.Node): boolean {
  const attempt = place.type !== T.CallExpression || isAwaited(place) ? enclosingTry(place) : undefined;
  const cleansUp = (node: TSESTree.Node): boolean =>
    (['abort', 'close'] as const).some((one) => context.analysis.operationsAt(node).has(one));
  return (
    attempt !== undefined &&
    [attempt.handler, attempt.finalizer].some((code) => code && reaches(context, code, cleansUp))
  );
}

/** Whether a handler of the send tests for a full queue. Sending again is then right, and the program would no longer recover from one. */
const waitsForQueue = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(({ sources, property, expected }) =>
    sources
      .flatMap(({ id, client, operation, style }) =>
        id === finding.error && property === 'code' ? profileOf(client).variantsOf(operation, style) : [],
      )
      .some(({ beforeSend, layers }) => beforeSend && layers[0].fields['code'] === expected),
  );

/** Removes `.catch(() => send(records))`. */
function withoutHandler(context: FixContext, node: TSESTree.Node): Candidate<MessageIds>[] {
  const fn = enclosingFunction(node);
  const method = fn && calledMethod(fn.parent);
  if (!fn || method?.name !== 'catch') return [];
  const isSafe =
    isInert(context, fn.body, SEND) &&
    !context.analysis.sources.some((other) => other.node !== node && contains(fn, other.node));
  return [
    {
      change: [removed([method.receiver.range[1], fn.parent.range[1]])],
      applicability: safeIf(isSafe),
      messageId: 'sendOnce',
    },
  ];
}

/** Replaces `retry(() => send(records))` with the send. */
function withoutHelper(context: FixContext, node: TSESTree.CallExpression): Candidate<MessageIds>[] {
  const { sourceCode, finding } = context;
  const { call } = finding;
  const fn = node.arguments.find((argument) => contains(argument, call));
  if (!fn || !isFunction(fn) || fn.generator) return [];
  const send = sendIn(fn, call);
  if (!send || fn.params.some((one) => one.type !== T.Identifier || namesIn(sourceCode, send).has(one.name)))
    return [];
  const isUsed =
    node.parent.type !== T.ExpressionStatement && node.parent.parent?.type !== T.ExpressionStatement;
  if (isUsed && fn.body.type === T.BlockStatement && fn.body.body[0]?.type !== T.ReturnStatement) return [];
  const change = [
    replaced(node.range, ...moved(sourceCode, send.range, indentAt(sourceCode, node.range[0]))),
  ];
  return [{ change, applicability: safeIf(onlyRetries(context, node, fn)), messageId: 'sendOnce' }];
}

/** Whether a helper does nothing but retry: it has no hook with an effect, no deadline and no result of its own. */
function onlyRetries(context: FixContext, call: TSESTree.CallExpression, work: FunctionNode): boolean {
  const { sourceCode } = context;
  const has = (code: TSESTree.Node, test: (node: TSESTree.Node) => boolean): boolean =>
    someNode(code, sourceCode.visitorKeys, test);
  const isDeadline = (node: TSESTree.Node): boolean =>
    node.type === T.Property && /^(signal|timeout)$/.test(staticName(node.key, node.computed) ?? '');
  const options = call.arguments
    .filter((argument) => argument !== work)
    .map((argument) => resolved(sourceCode, argument));
  if (options.some((option) => !isInert(context, option) || has(option, isDeadline))) return false;

  const helper = localCallee(context, call);
  // A policy object, such as cockatiel's, may combine the retry with other policies.
  if (!helper)
    return (
      call.callee.type === T.Identifier &&
      context.analysis.calleesAt(call).some(({ kind }) => kind === 'library')
    );
  const returnsOwnValue = (node: TSESTree.Node): boolean =>
    node.type === T.ReturnStatement &&
    /^(Object|Array|Member)Expression$|^Literal$/.test(node.argument?.type ?? '');
  return !hasExternalEffects(context, helper) && !has(helper, returnsOwnValue);
}

/** The send in a callback that only awaits it, or passes its error to the helper. */
function sendIn(fn: FunctionNode, call: TSESTree.Node): TSESTree.Node | undefined {
  const work = onlyExpression(fn);
  if (!work) return undefined;
  let at: TSESTree.Node = unwrapped(work);
  if (at.type === T.AwaitExpression) at = unwrapped(at.argument);
  if (at === call) return at;
  // .catch(again)
  if (at.type !== T.CallExpression || at.callee.type !== T.MemberExpression) return undefined;
  const [handler] = at.arguments;
  const isHanded =
    memberName(at.callee) === 'catch' &&
    handler?.type === T.Identifier &&
    fn.params.some((parameter) => parameter.type === T.Identifier && parameter.name === handler.name);
  return isHanded && at.callee.object === call ? call : undefined;
}

/** Whether a loop sends by itself or through functions that it names. A callback may be other work for other callers. */
function sendsDirectly({ sourceCode }: FixContext, loop: LoopNode, send: TSESTree.Node): boolean {
  const reached = reachableFrom<TSESTree.Node>([loop], (code) => {
    const callees: TSESTree.Node[] = [];
    walk(code, sourceCode.visitorKeys, (node) => {
      const callee = node.type === T.CallExpression ? declaredFunction(sourceCode, node.callee) : undefined;
      if (callee) callees.push(callee);
    });
    return callees;
  });
  return [...reached].some((code) => contains(code, send));
}
