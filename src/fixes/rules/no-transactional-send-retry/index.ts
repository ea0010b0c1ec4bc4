import { AST_NODE_TYPES as T, type TSESTree } from '../../../syntax/estree.js';
import type { ErrorSource, Finding } from '../../../analysis/result.js';
import { profileOf, type ErrorVariant } from '../../../clients/index.js';
import { contains, enclosingCatch, enclosingFunction } from '../../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf } from '../../../syntax/exits.js';
import { declaredFunction } from '../../../syntax/function-references.js';
import { isFunction, isLoop, type FunctionNode, type LoopNode } from '../../../syntax/node-kinds.js';
import { calledMethod, memberName, staticName } from '../../../syntax/static-name.js';
import { unwrapped } from '../../../syntax/unwrapped.js';
import { resolved } from '../../../syntax/variables.js';
import { someNode, walk } from '../../../syntax/walk.js';
import type { Operation } from '../../../taxonomy/index.js';
import type { Candidate, FixContext } from '../../candidate.js';
import { removed, replaced, type Change } from '../../editing/change.js';
import { withoutIf } from '../../editing/dead-branch.js';
import { indentAt, layoutOf, moved } from '../../editing/layout.js';
import { errorNameOf, namesIn } from '../../editing/names.js';
import {
  appended,
  awaitingStatement,
  bodyOf,
  onlyExpression,
  siblingsAfter,
  type StatementList,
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

type MessageIds = 'sendOnce' | 'throwInstead';

const SEND: ReadonlySet<Operation> = new Set(['send']);

/** Removes the retry of a transactional send, so that the first error propagates to the code that aborts. */
export const singleSend = (context: FixContext): Candidate<MessageIds>[] =>
  (waitsForQueue(context) ? [] : sendOnceCandidates(context)).map((candidate) => ({
    ...candidate,
    isSafe:
      candidate.isSafe === true && queueErrorsOf(context.finding, context.analysis.sources).length === 0,
  }));

function sendOnceCandidates(context: FixContext): Candidate<MessageIds>[] {
  const { node } = context.finding;
  if (isLoop(node))
    return sendsDirectly(context, node, context.finding.call) ? withoutLoop(context, node) : [];
  if (node.type !== T.CallExpression) return [];
  return [...withoutHandler(context, node), ...withoutHelper(context, node), ...withoutRepeat(context, node)];
}

/** The errors with which the send says that the client's queue is full. Sending again is then right, and the retry may exist for that. */
const queueErrorsOf = ({ error }: Finding, sources: readonly ErrorSource[]): ErrorVariant[] =>
  sources
    .flatMap(({ id, client, operation, style }) =>
      id === error ? profileOf(client).variantsOf(operation, style) : [],
    )
    .filter(({ beforeSend }) => beforeSend);

/** Whether a handler of the send tests for a full queue. Without the retry it would no longer recover from one. */
const waitsForQueue = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, property, expected }) =>
      property === 'code' &&
      queueErrorsOf(finding, sources).some(({ layers }) => layers[0].fields['code'] === expected),
  );

/** Removes `.catch(() => send(records))`. */
function withoutHandler(context: FixContext, node: TSESTree.Node): Candidate<MessageIds>[] {
  const fn = enclosingFunction(node);
  const method = fn && calledMethod(fn.parent);
  if (!fn || method?.name !== 'catch') return [];
  const isSafe =
    isInert(context, fn.body, SEND) &&
    !context.analysis.sources.some((other) => other.node !== node && contains(fn, other.node)) &&
    isRejectionHandled(context, fn.parent);
  return [
    { change: [removed([method.receiver.range[1], fn.parent.range[1]])], isSafe, messageId: 'sendOnce' },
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
  const isSafe = onlyRetries(context, node, fn) && isRejectionHandled(context, node);
  return [{ change, isSafe, messageId: 'sendOnce' }];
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

/** Replaces a send or a recursive call in a `catch` with a rethrow. */
function withoutRepeat(context: FixContext, node: TSESTree.CallExpression): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const handler = enclosingCatch(node);
  const statement = awaitingStatement(node);
  const named = handler && errorNameOf(sourceCode, handler);
  if (!named || !statement) return [];
  const { name, binding } = named;
  const cleaned = (statement.parent === handler.body ? withoutRest : withoutGuard)(
    context,
    handler,
    statement,
    name,
  );
  if (!cleaned) return [];
  // A second send that fails throws already. A recursion without a bound does not.
  const isBounded =
    directOperationsAt(context, node).size > 0 ||
    exitsOf(handler.body.body).some(({ type }) => type === T.ThrowStatement);
  const raisesAt = isBounded ? undefined : handler.parent;
  const bare = cleaned.isRethrow ? unwrappedTry(sourceCode, handler.parent) : undefined;
  const isSafe =
    cleaned.dropped.every((other) => exitsOf([other])[0] === other || isBackoff(context, other)) &&
    cleaned.keepsErrorPaths &&
    isThrowHandled(context, handler.parent);
  return [
    {
      change: bare ?? [...binding, ...cleaned.edits],
      isSafe,
      raisesAt,
      messageId: 'throwInstead',
      data: { name },
    },
  ];
}

/** A handler without its retry. */
interface Cleaned {
  readonly edits: Change;
  /** Only a rethrow remains. */
  readonly isRethrow: boolean;
  /** The other statements that are removed. */
  readonly dropped: StatementList;
  /** What ran after the last attempt still runs, and no error reaches a branch meant for other errors. */
  readonly keepsErrorPaths: boolean;
}

/** Replaces a statement of the handler, and those after it, with a rethrow. */
function withoutRest(
  context: FixContext,
  handler: TSESTree.CatchClause,
  statement: TSESTree.Statement,
  name: string,
): Cleaned {
  const { sourceCode } = context;
  const { body } = handler.body;
  const index = body.indexOf(statement);
  const dropped = body.slice(index);
  const range: TSESTree.Range = [statement.range[0], dropped.at(-1)?.range[1] ?? statement.range[1]];
  return {
    edits: [replaced(range, `throw ${name}${layoutOf(sourceCode).semicolon}`)],
    isRethrow: index === 0,
    dropped: dropped.slice(1),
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
  name: string,
): Cleaned | undefined {
  const { sourceCode } = context;
  const { body } = handler;
  const branch = statement.parent.type === T.BlockStatement ? statement.parent : statement;
  const guard = branch.parent;
  if (guard.type !== T.IfStatement || guard.parent !== body || guard.consequent !== branch) return undefined;
  const edit = withoutIf(sourceCode, guard, guard.alternate);
  if (!edit) return undefined;
  const kept = guard.alternate ? bodyOf(guard.alternate) : [];
  const left = [...body.body.filter((other) => other !== guard), ...kept];
  const leaves = left.some(alwaysLeaves);
  const forOthers = [...kept, ...(alwaysLeaves(branch) ? siblingsAfter(guard) : [])];
  return {
    edits: [edit, ...(leaves ? [] : [appended(sourceCode, body, `throw ${name}`)])],
    isRethrow: leaves ? isRethrow(left, handler.param) : left.length === 0,
    dropped: bodyOf(branch).filter((other) => other !== statement),
    keepsErrorPaths: !testsOnlyError(context, guard.test, name) || suitsEveryError(context, forOthers, name),
  };
}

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
