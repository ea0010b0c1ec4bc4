/* Recognises a call that only checks a condition, such as `assertValid(brokers.length > 0)`. */
import { oncePer } from '../../../support/memoize.ts';
import type { Outcome } from '../../domain/state.ts';
import { Flag, hasFlag, type Closure } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { allInstructionsOf, instructionsOf } from '../../ir/uses.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { receivesTrackedValue } from './unknown-calls.ts';

/** Whether a function does nothing but test its parameters, and then return or throw a new error. */
const isAssertion = oncePer((fn: IrFunction): boolean => {
  const codes = allInstructionsOf(fn);
  return (
    !fn.isAsync &&
    ['branch', 'throw', 'call'].every((op) => codes.some((code) => code.op === op)) &&
    !codes.some(({ op }) => op === 'load' || op === 'store') &&
    instructionsOf([fn], 'call').every(({ isThrown }) => isThrown === true) &&
    [...fn.captures].every(({ writers }) => writers.length === 0) // It reads no variable that changes.
  );
});

/**
 * Whether a path with an error calls an assertion about something else, such as the settings of a new
 * producer. It is assumed to pass, since a path does not fail twice. An assertion about a counter or the time
 * is excluded, because it may be what ends a retry.
 */
export const isUnrelatedAssertion = (
  interpreter: Interpreter,
  { fn }: Closure,
  { state, code, args }: Invocation,
): boolean =>
  state.errors.length > 0 &&
  code?.isDiscarded === true &&
  args[0]?.kind === 'term' && // The condition is unknown.
  isAssertion(fn) &&
  !args.some((arg) => hasFlag(arg, Flag.Counter | Flag.Volatile)) &&
  !receivesTrackedValue(interpreter, { state, args });

/** Drops the outcomes in which an assertion throws, unless it always does. */
export function assumePassing(outcomes: Outcome[]): Outcome[] {
  const passing = outcomes.filter(({ isThrow }) => !isThrow);
  return passing.length > 0 ? passing : outcomes;
}
