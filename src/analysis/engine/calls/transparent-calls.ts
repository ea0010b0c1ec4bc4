/*
 * Unknown functions that are assumed only to run their callback. In `return withSpan(() => tx.send(record))`,
 * the caller gets the error of the send as if there were no `withSpan`.
 */
import type { Outcome, State } from '../../domain/state.ts';
import { fieldNameOf, isCallable, libraryNameOf, type Value } from '../../domain/values.ts';
import type { Call } from '../../ir/instructions.ts';
import { instructionsOf, isCallersOutcome } from '../../ir/uses.ts';
import { looksLikeProducer } from '../../name-guesses/clients.ts';
import { looksLikeLock, looksLikeTransactionScope } from '../../name-guesses/locks.ts';
import { isArgument } from '../entry-points/invoke.ts';
import { throwApplicationError } from '../errors/error-flow.ts';
import { fieldOf } from '../imports.ts';
import type { Frame, Interpreter, Invocation } from '../interpreter.ts';
import { mayThrow, runAsync } from '../promises.ts';
import { registeredBy } from '../servers/registrations.ts';
import { functionsIn } from './reached-code.ts';
import { callbackInvocation } from './unknown-callbacks.ts';
import { readInstance } from './unread-classes.ts';
import { isRelevant } from './relevant-calls.ts';
import { escape, LOGGER } from './unknown-calls.ts';

/**
 * Whether a function's result is awaited by its caller, or returned to one that awaits it. An entry point's
 * result is.
 */
function isAwaitedByCaller({ parent, site }: Frame): boolean {
  const call = parent && instructionsOf([parent.closure.fn], 'call').find(({ at }) => at === site.at);
  if (!call || call.isAwaited) return true;
  const { fn } = parent.closure;
  return !call.isDiscarded && fn.depth > 0 && isCallersOutcome(call, fn) && isAwaitedByCaller(parent);
}

/**
 * Whether a callback has a whole Kafka transaction inside, on a producer that it does not get as an argument.
 * A callee that supplies the producer may also recover it.
 */
const hasOwnTransaction = (interpreter: Interpreter, callback: Value): boolean =>
  functionsIn(callback).some(
    (fn) =>
      interpreter.project.mayTransact(fn) && !fn.parameterNames.some((name = '') => looksLikeProducer(name)),
  );

/**
 * Whether a call such as `return this.mutex.run(task)` gives the promise of its task, even to a caller that
 * forgets to await it. A method of the project shows that by its source, and any other by its name.
 */
function isLockOrQueue(
  interpreter: Interpreter,
  callee: Value,
  { state, receiver, code }: Invocation,
): boolean {
  const name = fieldNameOf(callee);
  const instance = name && readInstance(interpreter, state, receiver);
  const method = instance && fieldOf(interpreter, state, instance, name);
  if (!method) return code?.path.some(looksLikeLock) === true;
  return functionsIn(method).some(
    ({ isAsync, names }) => isAsync || names.has('then') || names.has('Promise'),
  );
}

const PIPELINE = /^stream(?:\/promises:|:promises\.)pipeline$/;

/** Whether a callback is that of a database transaction, or the last function of a stream's `pipeline()`. */
function isScopedCallback(callee: Value, callback: Value, { args }: Invocation, code: Call): boolean {
  if (looksLikeTransactionScope(code.path)) return true;
  return PIPELINE.test(libraryNameOf(callee) ?? '') && callback === args.at(-1);
}

/** Whether an unknown function is assumed to run its only callback once and pass on its outcome. */
export function isTransparent(
  interpreter: Interpreter,
  callee: Value,
  call: Invocation,
  isTracer: boolean,
): boolean {
  const { state, args, code, frame, isNew } = call;
  const [callback, other] = args.filter(isCallable);
  // The call must get exactly one callback, which may perform an operation. A `new` never qualifies.
  if (!callback || other || !isRelevant(interpreter, callback) || !code || !frame || isNew) return false;

  const isOutcome = isCallersOutcome(code, frame.closure.fn);
  if (isTracer) return isOutcome || code.isAwaited || state.hasTransactionOrError;

  // A scoped callback is no listener, so it may have parameters, as in `db.transaction((manager) => …)`.
  const isScope = isScopedCallback(callee, callback, call, code);
  if (!state.hasTransactionOrError && isScope && hasOwnTransaction(interpreter, callback)) {
    return code.isAwaited || !code.isDiscarded;
  }

  // A result that is stored, and not passed on, may hold the failure as a value.
  if (!isOutcome) return false;
  if (state.hasTransactionOrError) return true;

  // Outside a transaction the callback could be a listener, unless it takes nothing and the call is awaited.
  if (callback.kind !== 'closure' || callback.fn.parameters.length > 0) return false;
  const isAwaited =
    code.isAwaited ||
    (!code.isDiscarded && (isAwaitedByCaller(frame) || isLockOrQueue(interpreter, callee, call)));
  if (!isAwaited) return false;
  // The call must not register a handler. One that is awaited, and is not a library's, is assumed not to.
  const isUnknownAndAwaited = code.isAwaited && libraryNameOf(callee) === undefined;
  return isUnknownAndAwaited || registeredBy(interpreter, callee, call).length === 0;
}

/**
 * Calls a function that `isTransparent` accepts, by running its callback. A tracer passes a span, which is
 * treated as a logger.
 */
export function callThrough(
  interpreter: Interpreter,
  callee: Value,
  call: Invocation,
  isTracer: boolean,
): Outcome[] {
  const { state, args, site, code } = call;
  const callback = args.find(isCallable) ?? interpreter.values.undefined;
  if (!isTracer) {
    const others = args.filter((arg) => arg !== callback);
    escape(interpreter, state, others, site);
    interpreter.events.calledUnknown(callee, call, true);
  }

  // A lock, a database and a function from the caller, as in `await work(emit)`, have errors of their own.
  const awaitsCallersFunction = code?.isAwaited && !code.isMethod && isArgument(callee);
  const mayFail = code && (looksLikeTransactionScope(code.path) || awaitsCallersFunction);
  const fail = (failing: State): Outcome[] => {
    const raise = (): Outcome[] => [throwApplicationError(interpreter, failing, site)];
    return code?.isAwaited ? raise() : runAsync(interpreter, failing, site, raise);
  };
  const failure = mayFail && mayThrow(interpreter, state, call) ? fail(state.fork()) : [];
  const inner = callbackInvocation(interpreter, callback, call, isTracer ? LOGGER : undefined);
  return [...interpreter.call(callback, inner), ...failure];
}
