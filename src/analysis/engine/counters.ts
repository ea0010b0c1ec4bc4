/*
 * Counters: the values of variables that `++` or `+=` has changed. The exact number is not kept, so that
 * loops converge. A counter is a term whose first argument is its minimum, if that is known.
 */
import type { Site } from '../domain/sites.ts';
import type { State } from '../domain/state.ts';
import { Flag, hasFlag, type Value } from '../domain/values.ts';
import { invalidate } from './errors/error-flow.ts';
import type { Interpreter } from './interpreter.ts';
import { bitwise, isSize, minimumOf, numberOf } from './operators.ts';
import { runState } from './run-state.ts';

interface FirstStep {
  readonly from: Value;
  readonly operator: string;
  readonly by: Value;
}

/** The steps, such as `i--`, that the opposite step undoes. Their key is the counter's second argument. */
const firstSteps = runState(() => new Map<Value | undefined, FirstStep>());

/** Maps a shared value to the counter that a step made of it. `this.retries++ < 5` tests the old value. */
export const incrementedValuesOf = runState(() => new Map<Value, Value>());

/**
 * Records a step that can be undone, and returns its key in a list; for other steps, an empty list. `n++` on
 * a constant can always be undone. Any other first step needs a path with a transaction or an error.
 */
function recordFirstStep(interpreter: Interpreter, state: State, { from, operator, by }: FirstStep): Value[] {
  const isIncrement = numberOf(from) !== undefined && operator === '+' && numberOf(by) === 1;
  const isFirst = [from, by].every((value) => !hasFlag(value, Flag.Counter | Flag.Shared));
  if (!isIncrement && !(isFirst && state.hasTransactionOrError)) return [];
  const key = interpreter.values.constant(`${from.id} ${operator} ${by.id}`);
  firstSteps(interpreter).set(key, { from, operator, by });
  return [key];
}

/** The lower bound of `from + by`. It is known only if `by` is a positive constant. */
function minimumAfterAdding(state: State, from: Value, by: Value): number | undefined {
  const increase = numberOf(by) ?? 0;
  const isIncrease = increase > 0;
  if (!isIncrease) return undefined;

  const start = numberOf(from);
  if (start !== undefined) return start + increase;

  // A shared counter that a failure increases, as in `failures++`, is assumed not to have been negative.
  const isFailureCount = state.errors.length > 0 && hasFlag(from, Flag.Shared);
  return minimumOf(from) ?? (isFailureCount ? increase : undefined);
}

/**
 * The value of a counter after an update such as `n += 1`. The opposite update restores the initial value, so
 * `i--` in a handler and the loop's `i++` lead to the same element again.
 */
export function step(
  interpreter: Interpreter,
  state: State,
  from: Value,
  operator: string,
  by: Value,
  site: Site,
): Value {
  if (operator === '&' || operator === '|') return bitwise(interpreter, operator, from, by); // `flags |= 4`
  const { values } = interpreter;
  const first = from.kind === 'term' ? firstSteps(interpreter).get(from.args[1]) : undefined;
  const undoesFirstStep = first?.by === by && ['+-', '-+'].includes(first.operator + operator);
  if (undoesFirstStep) return first.from;

  const minimum = operator === '+' ? minimumAfterAdding(state, from, by) : undefined;
  const args = [values.constant(minimum), ...recordFirstStep(interpreter, state, { from, operator, by })];
  const counter = values.term('counter', args, {
    site,
    isFresh: true,
    flags:
      Flag.Counter |
      (isSize(from) ? Flag.Countdown : 0) |
      ((from.flags | by.flags) & (Flag.Volatile | Flag.Countdown)),
  });
  invalidate(state, counter);
  if (hasFlag(from, Flag.Shared)) incrementedValuesOf(interpreter).set(from, counter);
  return counter;
}
