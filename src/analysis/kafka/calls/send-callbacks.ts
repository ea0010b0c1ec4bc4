/* The callback of `send(record, callback)` in the Java client's API. */
import { looksLikeErrorFirst } from '../../name-guesses/clients.ts';
import type { Outcome } from '../../domain/state.ts';
import type { Closure } from '../../domain/values.ts';
import { onCatch } from '../../engine/errors/error-flow.ts';
import { activationOf } from '../../models/events.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { callBack } from './listeners.ts';

/**
 * Calls the callback with each outcome of the send. A failure is followed only to the end of the callback:
 * the commit raises it again, so a callback that only logs it is correct.
 */
export function completeJavaSend(
  interpreter: Interpreter,
  callback: Closure,
  call: Invocation,
  outcomes: readonly Outcome[],
): Outcome[] {
  const { site } = call;
  const isErrorFirst = looksLikeErrorFirst(callback.fn.parameterNames);
  return outcomes.flatMap(({ state, value, isThrow }) => {
    if (isThrow) onCatch(interpreter, state, value, activationOf(callback, site));
    const error = isThrow ? value : interpreter.values.constant(null);
    const metadata = isThrow ? interpreter.values.term('result', [], { site }) : value;
    const after = callBack(
      interpreter,
      callback,
      { ...call, state },
      isErrorFirst ? [error, metadata] : [metadata, error],
      metadata,
    );
    return isThrow ? [] : after;
  });
}
