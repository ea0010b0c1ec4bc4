/* The functions that unknown code receives. Each runs at once, or later as an entry point. */
import { DoubtReason } from '../../domain/doubts.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import { isCallable, libraryNameOf, union, type Shape, type Value } from '../../domain/values.ts';
import { doubt } from '../errors/error-flow.ts';
import { innerCall, type Interpreter, type Invocation, type Registration } from '../interpreter.ts';
import { awaitValue } from '../promises.ts';
import type { Registered } from '../servers/registrations.ts';
import { unwrap } from '../servers/wrapped-handlers.ts';
import { publish } from '../shared-state.ts';
import { callbacksIn, forgetWrites } from './skipped-effects.ts';
import { isRelevant, mayReact } from './relevant-calls.ts';

/** A call of a callback with unknown arguments. `shape` is that of the first one, if it is known. */
export function callbackInvocation(
  interpreter: Interpreter,
  callback: Value,
  call: Invocation,
  shape?: Shape,
): Invocation {
  const args = shape ? [interpreter.values.term('unknown', [], { shape })] : [];
  const rest = interpreter.values.term('unknown', [], { site: call.site });
  return { ...innerCall(interpreter, call, call.site.child(callback, call.site.at), args), rest };
}

/** Calls and awaits one callback of the unknown call at `site`. */
function runCallback(interpreter: Interpreter, callback: Value, inner: Invocation, site: Site): Outcome[] {
  const earlierErrors = inner.state.errors.reduce((bits, { bit }) => bits | bit, 0);
  const results = interpreter
    .call(callback, inner)
    .flatMap((after) => (after.isThrow ? [after] : awaitValue(interpreter, after.state, after.value, inner)));

  for (const { state } of results) {
    // It is unknown how the callee handles a failure inside the callback.
    doubt(state, ~earlierErrors, site, DoubtReason.UnknownHandler);
    // The callee may also call the callback later or never, so a commit or abort inside it is not certain.
    for (const session of state.sessions) {
      if (session.end && isWithin(session.end, inner.site)) state.putSession({ ...session, isEscaped: true });
    }
  }
  return results;
}

/** Puts the middleware and the hooks of a route in the shared heap, from which its entry point starts. */
function publishMiddleware(interpreter: Interpreter, state: State, registration: Registration): void {
  if (interpreter.isValuesOnly || interpreter.previous) return;
  const { middleware = [], followers = [], hooks = [] } = registration;
  const written = [...middleware, ...followers, ...hooks.map(({ value }) => value)];
  const functions = written.map((value) => unwrap(interpreter, value));
  publish(interpreter, state, functions);
}

/**
 * Runs the callbacks of an unknown call now if they can affect the current transaction or error. The others
 * become entry points.
 */
export function runCallbacks(
  interpreter: Interpreter,
  callee: Value,
  call: Invocation,
  registered: readonly Registered[],
): Outcome[] {
  const { state, site } = call;
  let outcomes = [returning(state, interpreter.values.undefined)];
  const mayReactToError = mayReact(interpreter, call);
  const { hasTransactionOrError } = state;
  const registrations = new Map(registered.map(({ handler, registration }) => [handler, registration]));
  for (const arg of union(call.args, [...registrations.keys()])) {
    const registration = registrations.get(arg);
    const runsNow =
      isCallable(arg) && (mayReactToError || (hasTransactionOrError && isRelevant(interpreter, arg)));
    if (!runsNow) forgetWrites(interpreter, state, arg);
    for (const callback of callbacksIn(state, arg)) forgetWrites(interpreter, state, callback);

    if (registration) publishMiddleware(interpreter, state, registration);
    // A registered handler is also called later, even if it runs now for the open transaction.
    if (!runsNow || (registration && !mayReactToError)) {
      const isScheduled = interpreter.models.isScheduler(libraryNameOf(callee) ?? '');
      interpreter.expose(state, arg, { kind: 'callback', ...registration, isScheduled });
    }
    if (!runsNow) continue;

    const inner = callbackInvocation(interpreter, arg, call);
    outcomes = outcomes.flatMap((before) =>
      before.isThrow ? [before] : runCallback(interpreter, arg, { ...inner, state: before.state }, site),
    );
  }
  return outcomes;
}
