/*
 * Recognises a send that follows a success with what look like the same records, as a heartbeat does. After
 * an error, that send is the next beat, and neither a retry nor a replay:
 *
 *   while (true) await publish({ host, at: Date.now() }).catch(replaceProducer);
 */
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { encloses, isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import {
  fieldNameOf,
  Flag,
  hasFlag,
  isNullish,
  libraryNameOf,
  ownersOf,
  partsOf,
  type Term,
  type Value,
} from '../../domain/values.ts';
import { stackOf, type Interpreter } from '../../engine/interpreter.ts';
import { isTakenFrom } from '../../engine/collections/queues.ts';
import type { IrFunction, Location } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import type { Observer, OperationEvent } from '../events.ts';
import { runState } from '../../engine/run-state.ts';

interface Change {
  readonly receiver?: Value;
  readonly args: readonly Value[];
}

/** What the paths without a failure do after a commit. */
class Successes {
  /** The loops that start another iteration. */
  readonly loops = new Set<Site>();
  /** For each test of a loop, whether it always ends the loop then, as `while (!isSent)` does. */
  readonly loopTests = new Map<Site, boolean>();
  /** The functions that call themselves, and send again. */
  readonly recursions = new Set<IrFunction>();
  /** The timers that are set, by their place in the source. `pauses` has the same timers as sites. */
  readonly timers = new Set<Location>();
  readonly pauses = new Set<Site>();
  /** For each begin, the records that were committed just before it. */
  readonly committed = new Map<Site | undefined, Set<Term>>();
  /** The records of each send. */
  readonly sent = new Map<Site, Set<Term>>();
  /** The condition of each branch. */
  readonly tests = new Map<Site, Value>();
  /** The unknown calls and the assignments to fields. Undefined for one that also follows a failure. */
  readonly changes = new Map<Site, Change | undefined>();
}

const successesOf = runState(() => new Successes());

const followsCommit = (state: State): boolean => state.isOnSuccessPath && state.hasCommitted;

/** The functions that are on the stack of an operation twice. */
const recursionsAt = ({ invocation }: OperationEvent): IrFunction[] =>
  stackOf(invocation.frame)
    .map(({ closure }) => closure.fn)
    .filter((fn, depth, all) => !isModelCode(fn.at) && all.indexOf(fn) < depth);

/** The observer that collects the `Successes`. */
export function periodicSends(interpreter: Interpreter): Observer {
  const { loops, loopTests, recursions, timers, pauses, committed, sent, tests, changes } =
    successesOf(interpreter);
  const noteChange = (state: State, site: Site, change: Change): void => {
    // A change between a failure of Kafka and the next begin is not one that only a success makes.
    if (state.errors.some((error) => error.table && !has(error, Status.Restarted))) {
      changes.set(site, undefined);
    } else if (followsCommit(state) && !changes.has(site)) {
      changes.set(site, change);
    }
  };
  return {
    calledUnknown(_callee, { state, site, receiver, args }) {
      noteChange(state, site, { receiver, args });
    },
    retained(state, value, _target, site) {
      noteChange(state, site, { args: [value] });
    },
    branched(state, test, { loopExit, yes, no }, site) {
      if (!followsCommit(state)) return;
      if (loopExit && !state.isEnteringLoop) {
        const exits = test.kind === 'constant' && test.flags === 0 && (test.value ? yes : no) === loopExit;
        loopTests.set(site, exits && loopTests.get(site) !== false);
      }
      // `while (!signal.aborted)` waits for a shutdown, and says nothing about the records.
      if (!partsOf(test).some((part) => fieldNameOf(part) === 'aborted')) tests.set(site, test);
    },
    repeated({ isOnSuccessPath, sessions }, loop) {
      if (!isOnSuccessPath) return;
      const hasCommitted = sessions.some(
        ({ phase, begin }) => phase === 'committed' && begin && isWithin(begin, loop),
      );
      if (hasCommitted) loops.add(loop);
    },
    scheduled(state, timer) {
      if (!followsCommit(state)) return;
      timers.add(timer.at);
      pauses.add(timer);
    },
    created({ state, previous }) {
      if (!state.isOnSuccessPath || previous?.phase !== 'committed') return;
      for (const earlier of previous.payloads) committed.getOrInsert(previous.begin, new Set()).add(earlier);
    },
    operation(event) {
      const { state, site, operation, session, payload } = event;
      if (!state.isOnSuccessPath) return;
      if (payload) sent.getOrInsert(site, new Set()).add(payload);
      if (payload) for (const fn of recursionsAt(event)) recursions.add(fn);
      if (operation === 'begin' && session.phase === 'committed') {
        for (const earlier of session.payloads) committed.getOrInsert(site, new Set()).add(earlier);
      }
    },
  };
}

/** Whether a timer has led from an error to a site, and a success sets that timer too. */
export const isNextTick = (interpreter: Interpreter, { origins }: ErrorRecord, { chain }: Site): boolean =>
  chain.some(
    (call) =>
      successesOf(interpreter).timers.has(call.at) && !origins.some(({ site }) => site.chain.includes(call)),
  );

/** Whether records come from a buffer or a variable, so that they may be others after a success. */
const areFromState = (interpreter: Interpreter, payload: Term): boolean =>
  hasFlag(payload, Flag.Shared | Flag.Counter) ||
  partsOf(payload).some((part) => part.kind === 'object' || isTakenFrom(interpreter, part));

const readsClock = (payload: Term): boolean =>
  partsOf(payload).some((part) => part.kind === 'term' && part.op === 'volatile');

/** Whether records come from a parameter, an import or a query, and not only from settings and the clock. */
const hasInput = (payload: Term): boolean =>
  partsOf(payload).some((part) => {
    if (part.kind !== 'term') return false;
    if (part.op === 'await') return true;
    return part.args.length === 0 && part.op !== 'volatile' && !libraryNameOf(part);
  });

/**
 * Whether only a success changes what a loop sends or tests, so that the loop repeats the work that fails:
 *
 *   while (!row.isSent) try { await publish(row.text); await row.markSent(); } catch { … }
 *
 * A loop that sends the time, or pauses after a success, may be a heartbeat that extends a lease. There, the
 * change must concern both the records and the test.
 */
function advancesOnSuccess(interpreter: Interpreter, loop: Site, payload: Term): boolean {
  const { tests, changes, pauses } = successesOf(interpreter);
  // What the loop's own conditions read, including the calls whose results they await.
  const tested = [...tests]
    .filter(([site]) => site.caller === loop.caller && isWithin(site, loop))
    .flatMap(([, test]) => partsOf(test))
    .flatMap((part) => [part, ...partsOf(interpreter.awaited.get(part) ?? part)]);
  // All parameters derive from one `arguments` term, which does not relate them.
  const sent = partsOf(payload).filter((part) => part.kind !== 'term' || part.op !== 'arguments');

  const mayBeHeartbeat = readsClock(payload) || [...pauses].some((pause) => isWithin(pause, loop));
  const affectsNextIteration = ({ receiver = interpreter.values.undefined, args }: Change): boolean => {
    const changed = [receiver, ...args].filter((value) => tested.includes(value));
    return mayBeHeartbeat
      ? changed.flatMap(ownersOf).some((value) => sent.includes(value))
      : changed.length > 0 || sent.includes(receiver);
  };
  return (
    hasInput(payload) &&
    [...changes].some(([site, change]) => change && isWithin(site, loop) && affectsNextIteration(change))
  );
}

/** Whether only a success calls a method of what is sent, as in `await row.markSent()`. */
const isChangedBySuccess = (interpreter: Interpreter, payload: Term): boolean =>
  [...successesOf(interpreter).changes.values()].some(
    (change) => change?.receiver !== undefined && partsOf(payload).includes(change.receiver),
  );

/** Whether payloads differ only in a null, as on the two sides of `value === null ? null : encode(value)`. */
const areOneRecord = (payloads: readonly Term[]): boolean =>
  payloads.some((full) =>
    payloads.every(({ args }) => args.every((arg, index) => arg === full.args[index] || isNullish(arg))),
  );

/**
 * Whether the send that follows an error would also have followed a success. The answer rests on the
 * successful paths so far, so it can change until the entry point has finished.
 */
export function isPeriodicSend(error: ErrorRecord, event: OperationEvent): boolean {
  const { interpreter, site, session, payload } = event;
  if (!payload || areFromState(interpreter, payload)) return false;
  const { loops, committed, sent } = successesOf(interpreter);
  if (!error.loop) {
    // Without a loop, only a timer can repeat the send. The analysis does not run a timer that a success
    // sets, so the records must hold the time, or the timer must run the same function again. Neither holds
    // for `setTimeout(() => isSent || publish(order))`.
    const isNextBeat = (): boolean =>
      recursionsAt(event).length > 0 && !isChangedBySuccess(interpreter, payload);
    return isNextTick(interpreter, error, site) && (readsClock(payload) || isNextBeat());
  }

  // A loop that counts its failures is a retry.
  if (error.table !== undefined && has(error, Status.Counted)) return false;
  // A heartbeat's loop also goes on after a commit, and then sends the records that it has just committed.
  const repeatsAfterSuccess = [...loops].some(({ at }) => at === error.loop?.at);
  if (!repeatsAfterSuccess || !committed.get(session.begin)?.has(payload)) return false;
  return areOneRecord([...(sent.get(site) ?? [])]) && !advancesOnSuccess(interpreter, error.loop, payload);
}

/** Whether a loop goes on after a commit, and has no test that always ends it then. */
function continuesAfterSuccess(interpreter: Interpreter, loop: Site): boolean {
  const { loops, loopTests } = successesOf(interpreter);
  const innermostLoopOf = (test: Site): Site | undefined =>
    [...loops]
      .filter((around) => around.caller === test.caller && isWithin(test, around))
      .sort((a, b) => b.at.start - a.at.start)[0];
  return loops.has(loop) && ![...loopTests].some(([test, exits]) => exits && innermostLoopOf(test) === loop);
}

/**
 * Like {@link isPeriodicSend}, for a repeated call whose records cannot be compared. It is enough that a
 * success leads to the call too.
 *
 * @param sendsElements - The call sends the elements of a list, so restarting its loop repeats them.
 */
export function isPeriodicCall(
  event: OperationEvent,
  error: ErrorRecord,
  origin: ErrorOrigin,
  sendsElements: boolean,
): boolean {
  const { interpreter, site } = event;
  const { loop } = error;
  const { loops, sent, recursions, pauses } = successesOf(interpreter);
  const followsSuccess =
    loop && isWithin(site, loop) ? continuesAfterSuccess(interpreter, loop) : sent.has(site);
  if (followsSuccess || isNextTick(interpreter, error, site)) return true;

  // After a success, the function calls itself or sets a timer.
  const callsItself = (fn: IrFunction): boolean =>
    recursions.has(fn) || [...pauses].some(({ chain }) => chain.some(({ at }) => encloses(fn.at, at)));
  if (!loop && recursionsAt(event).some(callsItself)) return true;

  // The error has left a heartbeat's loop, and the code around that loop starts it again.
  const isRestarted = (inner: Site): boolean =>
    isWithin(origin.site, inner) &&
    (loop ? isWithin(inner, loop) : !isWithin(site, inner)) &&
    continuesAfterSuccess(interpreter, inner);
  return !sendsElements && [...loops].some(isRestarted);
}
