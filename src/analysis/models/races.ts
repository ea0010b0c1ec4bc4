/*
 * `Promise.race` of an operation and a timer. A timer does not cancel the operation, so the path on which it
 * wins keeps the operation in its session until the code awaits it or ends the transaction.
 */
import type { Operation } from '../../taxonomy/index.ts';
import { APPLICATION_ERROR, Status } from '../domain/errors.ts';
import { withField } from '../domain/heap.ts';
import { reachable } from '../domain/reachability.ts';
import type { Phase } from '../domain/sessions.ts';
import { returning, type Outcome, type State } from '../domain/state.ts';
import { isCallable, type Value } from '../domain/values.ts';
import { elementsOf } from '../engine/collections/collections.ts';
import { errorsIn, errorsWhere, mark } from '../engine/errors/error-flow.ts';
import { innerCall, type Invocation, type Interpreter, type Native } from '../engine/interpreter.ts';
import { awaitValue, isCallResult } from '../engine/promises.ts';
import { computing } from './intrinsics.ts';

/** The field of a deferred promise that holds the callback of its timer. */
const TIMER = '$timer';

/**
 * Remembers the timer that settles a promise, as in `new Promise((resolve) => setTimeout(resolve, 2000,
 * 'timeout'))`.
 */
export function noteTimer(
  interpreter: Interpreter,
  state: State,
  callback: Value,
  args: readonly Value[],
): void {
  if (!isCallable(callback)) return;
  for (const address of reachable(interpreter.values, state, [callback], 'all')) {
    const object = state.heap.get(address);
    if (object?.kind === 'deferred' && object.items.length === 0 && !object.fields.has(TIMER)) {
      state.set(
        address,
        withField(object, TIMER, interpreter.values.bound(callback, interpreter.values.undefined, args)),
      );
    }
  }
}

/** The value inside fulfilled promises. If the result still has the kind `promise`, it is rejected. */
function innermost(state: State, value: Value): Value {
  if (value.kind === 'promise') return value.isRejected ? value : innermost(state, value.value);
  const object = state.get(value);
  return object?.kind === 'deferred' && object.items[0] ? innermost(state, object.items[0]) : value;
}

/** Whether a promise is known to be fulfilled. The result of unknown code is not: it may always reject. */
function isFulfilled(state: State, promise: Value): boolean {
  const value = innermost(state, promise);
  if (value.kind === 'term') return promise.kind !== 'term' && value.op !== 'await' && !isCallResult(value);
  return value.kind !== 'promise' && state.get(value)?.kind !== 'deferred';
}

/** The analysis runs an operation at once, so while it is pending, its session is already in this phase. */
const PHASE_WHILE_PENDING: Partial<Record<Operation, Phase>> = {
  send: 'open',
  sendOffsets: 'open',
  commit: 'committed',
};

/** Notes that the code has stopped waiting for the operation of a promise. */
function giveUp(interpreter: Interpreter, state: State, promise: Value): void {
  const call = interpreter.operationOf.get(promise);
  const session = call && state.sessionOf(call.producer);
  if (!call || !session || PHASE_WHILE_PENDING[call.table.operation] !== session.phase) return;
  state.putSession({ ...session, raceLoser: call });
  if (call.table.operation === 'commit') mark(state, APPLICATION_ERROR, Status.Raced);
}

function runTimer(interpreter: Interpreter, call: Invocation, promise: Value): State[] {
  const { state, site } = call;
  const timer = state.get(innermost(state, promise))?.fields.get(TIMER);
  if (!timer) return [state];
  const outcomes = interpreter.call(timer, innerCall(interpreter, call, site.child(runTimer, site.at), []));
  return outcomes.flatMap((outcome) => (outcome.isThrow ? [] : outcome.state));
}

/** Awaits the winner of a race. */
const finishRace = computing((interpreter, call, promises, winner): Outcome[] => {
  const losers = elementsOf(interpreter, call.state, promises).items.filter((promise) => promise !== winner);
  // A timer such as `sleep(ms).then(() => { throw error; })` has run ahead of time. Having lost, it has
  // thrown nothing yet.
  const applicationErrors = errorsWhere(call.state, ({ table }) => !table);
  const rejected = losers.filter((loser) => innermost(call.state, loser).kind === 'promise');
  const ignored =
    applicationErrors &
    errorsIn(interpreter, call.state, rejected) &
    ~errorsIn(interpreter, call.state, [winner]);
  call.state.updateErrors((error) => (error.bit & ignored ? undefined : error));
  if (interpreter.operationOf.has(winner) || !losers.some((loser) => interpreter.operationOf.has(loser))) {
    return awaitValue(interpreter, call.state, winner, call);
  }

  // An operation has lost against something else, such as a timer.
  return runTimer(interpreter, call, winner).flatMap((state) => {
    const isSureToFulfil = isFulfilled(state, winner);
    const outcomes = awaitValue(interpreter, state, winner, call);
    for (const outcome of outcomes) {
      // An unknown winner may always reject, so its fulfilment does not show that the code has given up.
      if (!outcome.isThrow && !isSureToFulfil) continue;
      for (const loser of losers) giveUp(interpreter, outcome.state, loser);
    }
    return outcomes;
  });
});

export const RACE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ['finishRace', finishRace],
  // Whether a promise is rejected with the error of an operation.
  [
    'hasFailed',
    computing((interpreter, { state }, promise) => {
      const isRejectedOperation =
        interpreter.operationOf.has(promise) && innermost(state, promise).kind === 'promise';
      if (!isRejectedOperation) return interpreter.values.constant(false);
      const clientErrors = errorsWhere(state, ({ table }) => table !== undefined);
      return interpreter.values.constant((errorsIn(interpreter, state, [promise]) & clientErrors) !== 0);
    }),
  ],
  [
    'giveUp',
    (interpreter, { state, args: [promise = interpreter.values.undefined] }) => {
      giveUp(interpreter, state, promise);
      return [returning(state, interpreter.values.undefined)];
    },
  ],
]);
