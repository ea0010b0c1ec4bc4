import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { isWritten, someNode } from '../model/bindings.js';
import { isCount, stepAt } from '../model/counters.js';
import { isRecorder, isTransition } from '../model/sinks.js';
import {
  isFunction,
  isLoop,
  memberName,
  unwrapped,
  wrapped,
  spelledPath,
  isCalled,
  enclosingFunction,
} from '../model/syntax.js';
import { type Access, accessesIn, overlap, readBy } from './dependence.js';
import type { Interpreter, Variable } from './interpreter.js';
import { contains } from './sites.js';
import type { State } from './state.js';

/*
 * Programs keep how far they have come, and ask for that instead of the error: `sent < rows.length`, `steps.push('commit')`. Where the
 * analysis does not know the answer, whoever asks is taken to know which operation has failed.
 */

/**
 * The errors that a comparison of two numbers takes into account: how many operations have succeeded is compared with how many there
 * were, as in `sent < rows.length` and `results.filter(isFulfilled).length !== rows.length`.
 */
export function accountedFor(
  it: Interpreter,
  state: State,
  node: TSESTree.BinaryExpression,
): readonly string[] {
  if (node.left.type === T.Literal || node.right.type === T.Literal || isLoop(node.parent)) return [];
  const sides = [node.left, node.right].map((side) => countedIn(side));
  return state
    .factsOf('error')
    .flatMap(([id, { handler }]) =>
      handler && sides.some((counted) => leavesOut(it, counted, id, handler)) ? [id] : [],
    );
}

/** What is counted: the things in `x.length`, or the number itself. */
function countedIn(side: TSESTree.Node): TSESTree.Node {
  const node = unwrapped(side);
  return isCount(node) ? unwrapped(node.object) : node;
}

/** Whether what is counted grows only where an operation has not failed. */
function leavesOut(it: Interpreter, counted: TSESTree.Node, error: string, handler: TSESTree.Node): boolean {
  const variable = it.origins.bindings.variableOf(
    counted.type === T.MemberExpression ? counted.object : counted,
  );
  if (!it.settledBy.has(error)) {
    if (variable && isChangedBeside(it, variable, handler)) return true;
    // What a handler has returned in a result's place is counted with the results.
    if (!isFunction(handler)) return false;
  } else if (variable?.references.some(({ identifier }) => isBehindWait(it, identifier, handler)) === true)
    return true;
  const declared = variable?.defs[0]?.node;
  const made = declared?.type === T.VariableDeclarator ? declared.init : counted;
  return made ? someNode(made, it.sourceCode.visitorKeys, isFilter) : false;
}

/** Whether a variable is changed in the work that a call settles, behind something that is waited for: `await send(); acked++`. */
function isBehindWait(it: Interpreter, use: TSESTree.Node, call: TSESTree.Node): boolean {
  const work = enclosingFunction(use);
  return (
    work !== undefined &&
    contains(call, work) &&
    isStep(it, use, work) &&
    someNode(
      work,
      it.sourceCode.visitorKeys,
      (at) => at.type === T.AwaitExpression && at.range[1] <= reachedAt(use),
    )
  );
}

const isFilter = (node: TSESTree.Node): boolean =>
  node.type === T.CallExpression &&
  node.callee.type === T.MemberExpression &&
  /^(filter|reduce)$/.test(memberName(node.callee) ?? '');

/**
 * The errors that a condition tells apart by what the program keeps of its progress: the attempt has changed it between one operation
 * and the next.
 *
 * @param node - The condition, of which the analysis does not know whether it is true: in the attempt's handler or `finally`, or, where
 *   it asks what is left, behind them.
 */
export function toldByProgress(it: Interpreter, state: State, node: TSESTree.Node): readonly string[] {
  const { node: handler, errors = [] } = it.handling.at(-1) ?? {};
  const asks = (attempt: TSESTree.Node, shrinks = false): boolean =>
    readBy(it, state, node.type === T.SwitchCase ? node.parent.discriminant : node).some((read) => {
      const { root: variable } = read;
      if (!variable) return !shrinks && keepsInField(it, read, attempt);
      if (!mayKeepProgress(variable, it)) return false;
      const uses = variable.references.map(({ identifier }) => identifier);
      return (
        uses.some((use) => isStep(it, use, attempt) && (!shrinks || isTakenFrom(use))) &&
        // What the handler changes, too, counts failures.
        !uses.some((use) => handler !== undefined && contains(handler, use) && isWritten(use))
      );
    });
  if (handler?.type === T.CatchClause) return asks(handler.parent.block) ? errors : [];
  // `attempt().catch(handler)`
  const chained = handler?.parent?.type === T.CallExpression ? handler.parent.callee : undefined;
  if (chained?.type === T.MemberExpression && memberName(chained) === 'catch' && asks(chained.object))
    return errors;
  const ended = endedBy(node);
  // Who asks in a loop for what is left goes on with that.
  const isNextRound = (failed: TSESTree.Node): boolean =>
    it.loops.some((loop) => contains(loop, node) && contains(loop, failed));
  return state.factsOf('error').flatMap(([id, fact]) => {
    if (fact.surfaced) return [];
    if (!fact.handler) return ended && asks(ended.block) ? [id] : [];
    if (fact.handler.type !== T.CatchClause || isNextRound(fact.handler)) return [];
    return asks(fact.handler.parent.block, true) ? [id] : [];
  });
}

/** Whether an attempt notes a step in what is read of `this`, in a way that is not followed: `this[phase] = ...`, `this.setState(...)`. */
const keepsInField = (it: Interpreter, read: Access, attempt: TSESTree.Node): boolean =>
  it.origins.valueOf(read.node).kind !== 'api' &&
  accessesIn(attempt, it).some((use) => {
    const { parent } = use.node;
    if (!overlap(use, read) || parent?.type !== T.MemberExpression) return false;
    if (parent.computed) return isWritten(parent) && isAfterCall(it, parent, attempt);
    return (
      isToldBy(it, parent) &&
      it.origins.valueOf(parent).kind === 'unknown' &&
      isAfterCall(it, use.node, attempt)
    );
  });

const mayKeepProgress = oncePer(
  (variable: Variable, it: Interpreter): boolean =>
    it.origins.bindings.isChanged(variable) ||
    variable.references.some(({ identifier }) => isTold(it, identifier)),
);

/** The try statement in whose `finally` a node stands. */
function endedBy(node: TSESTree.Node): TSESTree.TryStatement | undefined {
  for (let at: TSESTree.Node | undefined = node; at && !isFunction(at); at = at.parent)
    if (at.parent?.type === T.TryStatement && at.parent.finalizer === at) return at.parent;
  return undefined;
}

/** Whether a variable is changed there, after something else was called in the same attempt. */
const isStep = (it: Interpreter, use: TSESTree.Node, attempt: TSESTree.Node): boolean =>
  contains(attempt, use) &&
  (isWritten(use) || it.origins.bindings.isAddedToAt(use) || isTold(it, use)) &&
  isAfterCall(it, use, attempt);

const isAfterCall = (it: Interpreter, use: TSESTree.Node, attempt: TSESTree.Node): boolean =>
  someNode(
    attempt,
    it.sourceCode.visitorKeys,
    (call) =>
      call.type === T.CallExpression &&
      !isRecorder(spelledPath(call.callee), it.settings) &&
      (call.range[1] <= reachedAt(use) || call === use.parent),
  );

/** Whether something out of view is told of a step, which it may keep: `phase.enter('commit');`. */
const isTold = (it: Interpreter, use: TSESTree.Node): boolean =>
  use.parent?.type === T.MemberExpression &&
  isToldBy(it, use.parent) &&
  it.origins.valueOf(use).kind === 'unknown';

const isToldBy = ({ settings }: Interpreter, method: TSESTree.MemberExpression): boolean =>
  isCalled(method) &&
  isTransition(memberName(method) ?? '') &&
  method.parent.parent?.type === T.ExpressionStatement &&
  !isRecorder(spelledPath(method), settings);

/** Where control comes to a node: what a `for` does after each turn stands before its body, and a list is added to behind the arguments. */
function reachedAt(node: TSESTree.Node): number {
  const { parent: method } = node;
  if (
    method?.type === T.MemberExpression &&
    memberName(method) === 'push' &&
    method.parent.type === T.CallExpression
  ) {
    const last = method.parent.arguments.at(-1);
    if (last?.type === T.AwaitExpression) return last.range[1];
  }
  for (let at: TSESTree.Node | undefined = node; at && !isFunction(at); at = at.parent)
    if (at.parent?.type === T.ForStatement && at.parent.update === at) return at.parent.range[1];
  return node.range[0];
}

/** Whether less is left there of what a variable has: `left.pop()`, `open -= 1`, `--open`. */
function isTakenFrom(use: TSESTree.Node): boolean {
  const { parent } = wrapped(use);
  return parent?.type === T.MemberExpression
    ? /^(pop|shift|delete|splice|clear)$/.test(memberName(parent) ?? '')
    : stepAt(use)?.isUp === false;
}

/** Whether a variable is changed on the way that a handler is not on, after something was called there. */
function isChangedBeside(it: Interpreter, variable: Variable, handler: TSESTree.Node): boolean {
  const { parent } = handler;
  const beside = handler.type === T.CatchClause && parent?.type === T.TryStatement ? parent.block : parent;
  return (
    beside !== undefined &&
    variable.references.some(
      ({ identifier }) => !contains(handler, identifier) && isStep(it, identifier, beside),
    )
  );
}
