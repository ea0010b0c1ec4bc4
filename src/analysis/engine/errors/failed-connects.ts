/*
 * With most clients, `connect()` is no operation of a transaction, and its errors are not tracked. They
 * matter if the program keeps the promise, because every later call then gets the same error:
 *
 *   const producer = await (cached ??= connectProducer());
 */
import { APPLICATION_ERROR, newError, OWN_VARIANT_MASK } from '../../domain/errors.ts';
import type { Outcome, State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import { instructionsOf, isReturnedAtOnce } from '../../ir/uses.ts';
import { stackOf, type Frame, type Interpreter, type Position } from '../interpreter.ts';
import { shouldExploreFailure } from '../limits/later-failures.ts';
import { throwApplicationError } from './error-flow.ts';

/** Whether the caller of an asynchronous function keeps its promise, instead of awaiting or returning it. */
function isPromiseKept({ closure, parent, site }: Frame): boolean {
  if (!closure.fn.isAsync || !parent) return false;
  const { fn } = parent.closure;
  const call = instructionsOf([fn], 'call').find(({ at }) => at === site.at);
  return !!call && !call.isAwaited && !call.isDiscarded && !call.isOperand && !isReturnedAtOnce(call, fn);
}

/** The path on which the awaited `connect()` of a producer fails, if that is worth tracking. */
export function failedConnectOf(
  interpreter: Interpreter,
  state: State,
  producer: Value,
  { frame, site }: Position,
): Outcome | undefined {
  const isFirstFailure = !interpreter.previous && state.errors.length === 0;
  const isCached = frame?.closure.fn.depth !== 0 && stackOf(frame).slice(-2).some(isPromiseKept);
  if (!isFirstFailure || !isCached || !shouldExploreFailure(interpreter, state, site)) return undefined;

  const failing = state.fork();
  const origin = { site, call: undefined, begin: undefined, mask: OWN_VARIANT_MASK, payloads: [] };
  failing.putError(newError(APPLICATION_ERROR, producer, origin));
  return throwApplicationError(interpreter, failing, site);
}
