import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { someNode } from '../model/bindings.js';
import { spelledPath } from '../model/syntax.js';
import type { Value } from '../model/value.js';
import { readBy } from './dependence.js';
import type { Finding } from './finding.js';
import type { Interpreter } from './interpreter.js';
import { over } from './producers.js';
import type { DoubtFact, State } from './state.js';

/*
 * Records that are sent again after a commit are doubled, unless the program means to send them again, or has looked whether they are there.
 */

/** Something failed that is no operation: what was committed before it must not be done again. */
export function failedAfterCommit(state: State): State {
  let next = state;
  for (const [name, doubt] of state.factsOf('doubt'))
    if (doubt.dormant) next = next.withFact(name, { ...doubt, dormant: false });
  return next;
}

/** The state after a condition: one that waits for the answer about something may have settled a doubt, `await isPublished(order)`. */
export function lookedInto(it: Interpreter, state: State, condition: TSESTree.Node): State {
  const asked = it.origins.bindings.spelledOut(condition);
  const call = asked.type === T.AwaitExpression ? asked.argument : undefined;
  if (call?.type !== T.CallExpression || call.arguments.length === 0) return state;
  return state
    .factsOf('doubt')
    .reduce((next, [id, { dormant }]) => (dormant ? next : next.withoutFact('doubt', id)), state);
}

/**
 * The state after a condition that has something out of view judge an error which there is not, since the commit has succeeded:
 * `if (needsAbort(error))`. Whoever judges knows that, so that nothing which follows is proved to come after that commit.
 */
export function judgedSuccess(it: Interpreter, state: State, condition: TSESTree.Node): State {
  const committed = state.factsOf('transaction').filter(([, fact]) => fact.commit && fact.state === 'ended');
  if (committed.length === 0) return state;
  const asked = condition.type === T.SwitchCase ? condition.parent.discriminant : condition;
  const isJudged = readBy(it, state, asked).some(
    ({ root, node: { parent } }) =>
      root && parent?.type === T.CallExpression && isTelling(state.get(root), parent),
  );
  return isJudged ? committed.reduce((next, [id, fact]) => next.withFact(id, over(fact)), state) : state;
}

/** Whether a call is given no error, or a transaction to look for among others: `active.has(transaction)`. */
const isTelling = (given: Value | undefined, call: TSESTree.CallExpression): boolean =>
  given?.kind === 'nil' ||
  (given?.kind === 'api' && /^(has|delete|includes)$/.test(spelledPath(call.callee).at(-1) ?? ''));

/** Notes a loop that sends the same records again although nothing has gone wrong, and has no way out on success: a heartbeat's. */
export function notePeriodic(it: Interpreter, { dormant, via }: DoubtFact): void {
  const isUncounted = via?.type === T.WhileStatement || (via?.type === T.ForStatement && !via.test);
  if (!dormant || !isUncounted) return;
  const leaves = ({ type }: TSESTree.Node): boolean =>
    type === T.BreakStatement || type === T.ReturnStatement;
  if (!someNode(via, it.sourceCode.visitorKeys, leaves)) it.periodic.add(via);
}

/** Whether a finding is about what a loop does at each turn anyway. */
export const isPeriodic = (it: Interpreter, { kind, detail, node }: Finding): boolean =>
  kind === 'replay' && detail === 'done' && it.periodic.has(node);
