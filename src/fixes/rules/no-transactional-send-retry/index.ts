import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { profileOf } from '../../../clients/index.js';
import { contains, enclosingCatch, enclosingFunction } from '../../../syntax/enclosing.js';
import { alwaysLeaves } from '../../../syntax/exits.js';
import { declaredFunction } from '../../../syntax/function-references.js';
import { isFunction, isLoop, type FunctionNode, type LoopNode } from '../../../syntax/node-kinds.js';
import { memberName, staticName } from '../../../syntax/static-name.js';
import { unwrapped } from '../../../syntax/unwrapped.js';
import { resolved } from '../../../syntax/variables.js';
import { someNode, walk } from '../../../syntax/walk.js';
import type { Operation } from '../../../taxonomy/index.js';
import type { Candidate, FixContext } from '../../candidate.js';
import { removed, replaced, type Change, type Edit } from '../../editing/change.js';
import { indentAt, layoutOf, reindented } from '../../editing/layout.js';
import { errorNameOf } from '../../editing/names.js';
import {
  appended,
  declaresNames,
  hasComment,
  hasCommentOutside,
  listOf,
  onlyExpression,
  rangeWithComments,
  removedWithLine,
  unblocked,
} from '../../editing/statements.js';
import { isRethrow, unwrappedTry } from '../../editing/unwrapped-try.js';
import {
  directOperationsAt,
  hasExternalEffects,
  isBackoff,
  isInert,
  localCallee,
  suitsEveryError,
  testsOnlyError,
} from '../../preconditions/effects.js';
import { isRejectionHandled, isThrowHandled } from '../../preconditions/rejection.js';
import { withoutLoop } from './without-loop.js';

type MessageIds = 'sendOnce' | 'throwInstead' | 'sendOnceThenAbort';

const SEND: ReadonlySet<Operation> = new Set(['send']);

/** Removes the retry of a transactional send, so that the first error propagates to the code that aborts. */
export const singleSend = (context: FixContext): Candidate<MessageIds>[] =>
  (waitsForQueue(context) ? [] : sendOnceCandidates(context)).map((candidate) => ({
    ...candidate,
    isSafe: candidate.isSafe && !mayWaitForQueue(context),
    followUps: { 'left-open': 'sendOnceThenAbort' },
  }));

function sendOnceCandidates(context: FixContext): Candidate<MessageIds>[] {
  const { node } = context.finding;
  if (isLoop(node)) return fromLoop(context, node);
  if (node.type !== T.CallExpression) return [];
  return [...withoutHandler(context, node), ...withoutHelper(context, node), ...withoutRepeat(context, node)];
}

/** Whether the send can fail because the client's queue is full. Sending again is then right, and the retry may exist for that. */
const mayWaitForQueue = ({ analysis, finding }: FixContext): boolean =>
  analysis.sources.some(
    ({ id, client, operation, style }) =>
      id === finding.error &&
      profileOf(client)
        .variantsOf(operation, style)
        .some(({ beforeSend }) => beforeSend),
  );

/** Whether a handler of the send tests for a full queue. Without the retry it would no longer recover from one. */
const waitsForQueue = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, property, expected }) =>
      expected !== undefined &&
      sources.some(
        ({ id, client, operation, style }) =>
          id === finding.error &&
          profileOf(client)
            .variantsOf(operation, style)
            .some(
              ({ beforeSend, layers }) =>
                beforeSend && property === 'code' && layers[0].fields['code'] === expected,
            ),
      ),
  );

/** Removes `.catch(() => send(records))`. */
function withoutHandler(context: FixContext, node: TSESTree.Node): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const fn = enclosingFunction(node);
  const call = fn?.parent;
  if (!fn || call?.type !== T.CallExpression || call.arguments[0] !== fn || call.arguments.length !== 1)
    return [];
  const callee = unwrapped(call.callee);
  if (callee.type !== T.MemberExpression || memberName(callee) !== 'catch') return [];
  const range: TSESTree.Range = [callee.object.range[1], call.range[1]];
  return [
    {
      change: [removed(range)],
      isSafe:
        isInert(context, fn.body, SEND) &&
        !someNode(
          fn,
          sourceCode.visitorKeys,
          (other) => other !== node && directOperationsAt(context, other).size > 0,
        ) &&
        isRejectionHandled(context, call) &&
        !hasComment(sourceCode, range),
      messageId: 'sendOnce',
    },
  ];
}

/** Replaces `retry(() => send(records))` with the send. */
function withoutHelper(context: FixContext, node: TSESTree.CallExpression): Candidate<MessageIds>[] {
  const { sourceCode, finding } = context;
  const { call } = finding;
  const fn = node.arguments.find(
    (argument): argument is FunctionNode & TSESTree.CallExpressionArgument =>
      isFunction(argument) && argument.range[0] <= call.range[0] && call.range[1] <= argument.range[1],
  );
  if (!fn || fn.generator) return [];
  const send = sendIn(fn, call);
  if (!send || fn.params.some((parameter) => mentions(context, send, parameter))) return [];
  const isUsed =
    node.parent.type !== T.ExpressionStatement && node.parent.parent?.type !== T.ExpressionStatement;
  if (isUsed && fn.body.type === T.BlockStatement && fn.body.body[0]?.type !== T.ReturnStatement) return [];
  return [
    {
      change: [
        replaced(
          node.range,
          ...reindented(
            sourceCode,
            send.range,
            indentAt(sourceCode, send.range[0]),
            indentAt(sourceCode, node.range[0]),
          ),
        ),
      ],
      isSafe:
        onlyRetries(context, node, fn) &&
        isRejectionHandled(context, node) &&
        !hasCommentOutside(sourceCode, node.range, [send.range]),
      messageId: 'sendOnce',
    },
  ];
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

const mentions = (context: FixContext, node: TSESTree.Node, parameter: TSESTree.Node): boolean =>
  parameter.type !== T.Identifier ||
  someNode(
    node,
    context.sourceCode.visitorKeys,
    (at) => at.type === T.Identifier && at.name === parameter.name,
  );

/** Replaces a send or a recursive call in a `catch` with a rethrow. */
function withoutRepeat(context: FixContext, node: TSESTree.CallExpression): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const handler = enclosingCatch(node);
  const statement = onlyStatementOf(node);
  const cleaned = handler && statement && withoutStatement(context, handler, statement);
  if (!cleaned) return [];
  const attempt = handler.parent;
  const bare = cleaned.isRethrow ? unwrappedTry(sourceCode, attempt) : undefined;
  return [
    {
      change: bare ?? cleaned.edits,
      isSafe:
        (bare !== undefined || !cleaned.losesComment) &&
        cleaned.dropsOnlyBackoff &&
        cleaned.keepsErrorPaths &&
        isThrowHandled(context, attempt),
      messageId: 'throwInstead',
      data: { name: cleaned.name },
    },
  ];
}

/** The statement that only awaits or returns a call. */
function onlyStatementOf(call: TSESTree.Node): TSESTree.Statement | undefined {
  const whole = call.parent?.type === T.AwaitExpression ? call.parent : call;
  const { parent } = whole;
  if (parent?.type === T.ReturnStatement) return parent;
  return parent?.type === T.ExpressionStatement && whole !== call ? parent : undefined;
}

/** A handler without its retry. */
interface Cleaned {
  readonly edits: Change;
  /** The name of the error. */
  readonly name: string;
  /** Only a rethrow remains. */
  readonly isRethrow: boolean;
  readonly losesComment: boolean;
  /** The other statements that are removed only wait, count and log. */
  readonly dropsOnlyBackoff: boolean;
  /** What ran after the last attempt still runs, and no error reaches a branch meant for other errors. */
  readonly keepsErrorPaths: boolean;
}

/** Removes a statement that retries, with its condition, from a handler, which then rethrows. */
function withoutStatement(
  context: FixContext,
  handler: TSESTree.CatchClause,
  statement: TSESTree.Statement,
): Cleaned | undefined {
  const named = errorNameOf(context.sourceCode, handler);
  if (!named) return undefined;
  return listOf(statement) === handler.body.body
    ? withoutRest(context, handler, statement, named)
    : withoutGuard(context, handler, statement, named);
}

type Named = NonNullable<ReturnType<typeof errorNameOf>>;

/** Replaces a statement of the handler, and those after it, with a rethrow. */
function withoutRest(
  context: FixContext,
  handler: TSESTree.CatchClause,
  statement: TSESTree.Statement,
  { name, binding }: Named,
): Cleaned {
  const { sourceCode } = context;
  const { body } = handler.body;
  const index = body.indexOf(statement);
  const dropped = body.slice(index);
  const range: TSESTree.Range = [statement.range[0], dropped.at(-1)?.range[1] ?? statement.range[1]];
  return {
    edits: [...binding, replaced(range, `throw ${name}${layoutOf(sourceCode).semicolon}`)],
    name,
    isRethrow: index === 0,
    losesComment: hasComment(sourceCode, range),
    dropsOnlyBackoff: dropped.slice(1).every((other) => isLeaving(other) || isBackoff(context, other)),
    keepsErrorPaths: body
      .slice(0, index)
      .every(
        (other) =>
          other.type !== T.IfStatement ||
          testsOnlyError(context, other.test, name) ||
          suitsEveryError(context, [other], name),
      ),
  };
}

/** Removes the `if` that decides to retry. Its `else` branch becomes unconditional. */
function withoutGuard(
  context: FixContext,
  handler: TSESTree.CatchClause,
  statement: TSESTree.Statement,
  { name, binding }: Named,
): Cleaned | undefined {
  const { sourceCode } = context;
  const { body } = handler;
  const branch = statement.parent.type === T.BlockStatement ? statement.parent : statement;
  const guard = branch.parent;
  if (guard.type !== T.IfStatement || guard.parent !== body || guard.consequent !== branch) return undefined;
  const others = (listOf(statement) ?? []).filter((other) => other !== statement);
  const rest = body.body.filter((other) => other !== guard);
  const kept = guard.alternate;
  const isFlat = kept?.type === T.BlockStatement && !declaresNames(kept.body) && kept.body.length > 0;
  const edit: Edit = !kept
    ? removedWithLine(sourceCode, guard.range)
    : replaced(guard.range, ...(isFlat ? unblocked(sourceCode, kept, guard) : [kept.range]));
  const left = !kept ? rest : isFlat ? [...rest, ...kept.body] : [...rest, kept];
  const leaves = left.some(alwaysLeaves);
  return {
    edits: [...binding, edit, ...(leaves ? [] : [appended(sourceCode, body, `throw ${name}`)])],
    name,
    isRethrow: leaves ? isRethrow(left, handler) : left.length === 0,
    losesComment:
      hasCommentOutside(sourceCode, guard.range, kept ? [kept.range] : []) ||
      rangeWithComments(sourceCode, guard)[0] < guard.range[0],
    dropsOnlyBackoff: others.every((other) => isLeaving(other) || isBackoff(context, other)),
    keepsErrorPaths:
      !testsOnlyError(context, guard.test, name) ||
      suitsEveryError(
        context,
        [
          ...(kept ? [kept] : []),
          ...(alwaysLeaves(guard.consequent) ? body.body.slice(body.body.indexOf(guard) + 1) : []),
        ],
        name,
      ),
  };
}

const isLeaving = ({ type }: TSESTree.Statement): boolean =>
  type === T.ReturnStatement ||
  type === T.BreakStatement ||
  type === T.ContinueStatement ||
  type === T.ThrowStatement;

/** Whether a loop sends by itself or through functions that it names. A callback may be other work for other callers. */
function sendsDirectly({ sourceCode }: FixContext, loop: LoopNode, send: TSESTree.Node): boolean {
  const reached = new Set<TSESTree.Node>([loop]);
  for (const code of reached)
    walk(code, sourceCode.visitorKeys, (node) => {
      const callee = node.type === T.CallExpression ? declaredFunction(sourceCode, node.callee) : undefined;
      if (callee) reached.add(callee);
    });
  return [...reached].some((code) => contains(code, send));
}

/** Removes the loop from `for (;;) { try { send(records); break; } catch {} }`. */
function fromLoop(context: FixContext, loop: LoopNode): Candidate<MessageIds>[] {
  if (!sendsDirectly(context, loop, context.finding.call)) return [];
  const unlooped = withoutLoop(context, loop);
  if (!unlooped) return [];
  return [
    {
      change: unlooped.change,
      isSafe:
        !unlooped.losesComment &&
        unlooped.runsAtLeastOnce &&
        unlooped.keepsErrorPaths &&
        !unlooped.retriesOtherWork &&
        isThrowHandled(context, loop),
      messageId: 'sendOnce',
    },
  ];
}
