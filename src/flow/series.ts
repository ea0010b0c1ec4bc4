import type { CallNode } from '../model/syntax.js';
import {
  list,
  literal,
  native,
  nil,
  undefinedValue,
  unknown,
  type NativeValue,
  type Value,
} from '../model/value.js';
import { callback, calledBack } from './calls.js';
import { branch } from './conditions.js';
import type { Interpreter } from './interpreter.js';
import { inState, merged, type Outcome } from './outcome.js';
import { heldOpen } from './promises.js';
import type { State } from './state.js';

/*
 * `series` and `waterfall` of async 3: each step gets a callback, which goes on with the next step, or with the last callback when it is
 * told of an error. What is left to do is a value, which that callback has.
 */

/**
 * Calls `series` or `waterfall`, or the callback that one of their steps has got.
 *
 * @returns The outcomes; undefined where the steps are not all in view, or give promises.
 */
export function callSeries(
  it: Interpreter,
  state: State,
  callee: NativeValue,
  args: readonly Value[],
  node: CallNode,
): readonly Outcome[] | undefined {
  if (callee.name === NEXT) return afterStep(it, state, callee, args, node);
  const [steps, last] = args;
  if (steps?.kind !== 'list' || steps.many || last?.kind !== 'function') return undefined;
  if (!steps.items.every((step) => step.kind === 'function' && !step.node.async)) return undefined;
  const rest = native(NEXT, [steps, last, literal(callee.name === 'steps.waterfall')]);
  const { unseenCalls } = it;
  const outcomes = goOn(it, state, rest, [], node);
  // A step may have given its callback to somebody out of view, who goes on with it, or tells it of an error of their own.
  if (it.unseenCalls > unseenCalls) calledBack(it, heldOpen(state), last, node);
  return outcomes.map((o) => inState(o, heldOpen(o.state)));
}

const NEXT = 'steps.next';

function afterStep(
  it: Interpreter,
  state: State,
  rest: NativeValue,
  [error = undefinedValue, ...results]: readonly Value[],
  node: CallNode,
): readonly Outcome[] {
  const [, last = undefinedValue] = rest.args;
  const { yes, no } = branch(it, state, error, undefined);
  // What is not known is an error where the last callback gets it.
  const failure = error.kind === 'unknown' ? native('something', [error]) : error;
  return merged([
    ...(yes ? callback(it, yes, last, [failure], node) : []),
    ...(no ? goOn(it, no, rest, results, node) : []),
  ]);
}

function goOn(
  it: Interpreter,
  state: State,
  { args: [steps, last = undefinedValue, handsOn = undefinedValue] }: NativeValue,
  results: readonly Value[],
  node: CallNode,
): readonly Outcome[] {
  const [step, ...others] = steps?.kind === 'list' ? steps.items : [];
  const given = handsOn.key === literal(true).key ? results : [];
  if (!step) return callback(it, state, last, [nil(null), unknown(`results@${it.idOf(node)}`)], node);
  return callback(it, state, step, [...given, native(NEXT, [list(others, false), last, handsOn])], node);
}
