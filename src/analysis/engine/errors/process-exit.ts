/* Ends the paths on which the process exits. */
import type { Outcome } from '../../domain/state.ts';
import { isRejected, shapeOf, type Value } from '../../domain/values.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { noteExit } from './late-exits.ts';

export function exitProcess(
  interpreter: Interpreter,
  { state, site }: Pick<Invocation, 'state' | 'site'>,
  isAssumed = false,
): Outcome[] {
  const { entry } = interpreter;
  noteExit(interpreter, state);
  if (entry) {
    interpreter.host.exit({
      state,
      kind: 'exit',
      value: interpreter.values.undefined,
      entry,
      site,
      isAssumed,
    });
  }
  return [];
}

export const assumeExit = (interpreter: Interpreter, call: Pick<Invocation, 'state' | 'site'>): Outcome[] =>
  exitProcess(interpreter, call, true);

/** Turns each normal return of a function that is typed `never` into an assumed exit of the process. */
export function withoutImpossibleReturns(
  interpreter: Interpreter,
  callee: Value,
  { code, site }: Invocation,
  outcomes: Outcome[],
): Outcome[] {
  const shape = shapeOf(callee);
  const declared = shape?.is === 'function' ? shape.neverReturns : undefined;
  const neverReturns = callee.kind === 'closure' ? callee.fn.neverReturns : declared;
  if (!neverReturns || code?.isOptional) return outcomes; // `fail?.()` may call nothing
  if (neverReturns === 'if-awaited' && !code?.isAwaited) return outcomes; // `Promise<never>`

  return outcomes.flatMap((outcome) => {
    const { state, value, isThrow } = outcome;
    return isThrow || isRejected(value) ? outcome : assumeExit(interpreter, { state, site });
  });
}
