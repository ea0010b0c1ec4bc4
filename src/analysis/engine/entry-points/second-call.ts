/*
 * An entry point that is known to be called again runs once more from each shared state that a failure has
 * left behind, with no further failure. The host ends each path at its first begin, and so learns which
 * producer the next request, message or tick gets.
 *
 * Any other entry point runs again only if some failure writes shared state, as `failures++` and
 * `producer = undefined` do. Nothing is reported in that call, since it may never happen, but it shows which
 * failures lead to a new producer. The exception is a function that closes and keeps a producer of its own.
 */
import { MAX_OPTIONAL_STEPS, MAX_SECOND_CALLS } from '../../coverage-limits.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import { contentsOf, type HeapObject } from '../../domain/heap.ts';
import { reachable, sharedAddresses, sharedContents } from '../../domain/reachability.ts';
import { isUninitialised, type Session } from '../../domain/sessions.ts';
import { entrySiteOf, Site } from '../../domain/sites.ts';
import { newMark, State, type Outcome } from '../../domain/state.ts';
import { creationSiteOf, isNullish, isRejected, ownersOf, partsOf, type Value } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import { behaviourOf } from './entry-kinds.ts';
import { invoke, isArgument } from './invoke.ts';
import type { Entry, Invocation, Interpreter } from '../interpreter.ts';
import { afterMiddleware } from '../servers/middleware.ts';
import { searchOtherFiles } from '../servers/handler-search.ts';
import { clearSettledPromises } from '../self-clearing-promises.ts';
import { runState } from '../run-state.ts';

/** The path has stopped a timer, a server or a consumer, so that there may be no further call. */
export const STOPPED = newMark();

/** The path has done so because of an error, so that a loop around the failure may end too. */
export const STOPPED_BY_FAILURE = newMark();

/** For each failed operation, a call on its paths that stops something. */
export const stoppingCallsOf = runState(() => new Map<Site, Site>());

export function markStopped(
  interpreter: Interpreter,
  { state, site }: Invocation,
  isDueToFailure = false,
): void {
  state.marks |= isDueToFailure ? STOPPED | STOPPED_BY_FAILURE : STOPPED;
  for (const { origins } of state.errors) {
    for (const origin of origins) stoppingCallsOf(interpreter).set(origin.site, site);
  }
}

/** After an error, the path has changed something that the next call can read. */
export const WROTE_FAILURE_STATE = newMark();

/** Equal for states that the next call cannot tell apart. */
function sharedKey(state: State): string {
  const closed = state.sessions.filter(({ isClosed }) => isClosed).map(({ producer }) => producer.id);
  const branches = state.recoveryBranches.map(({ site, side }) => `${site.id}/${String(side)}`);
  return [...sharedContents(state).sort(), ...closed, ...branches].join(' ');
}

/**
 * Whether a call has ended a transaction that began elsewhere. The next call may get the same, ended
 * transaction object.
 */
function isSharedHandleEnded({ phase, begin, handle, producer }: Session): boolean {
  if (phase !== 'committed' && phase !== 'aborted') return false;
  return !begin && handle !== producer && handle.kind === 'term' && handle.op === 'resource';
}

const closedSessionOf = ({ sessions }: State): Session | undefined =>
  sessions.find(({ phase, isClosed }) => phase === 'committed' && isClosed);

/** Whether every call that commits also closes its producer, as in a `finally`. */
function alwaysCloses(outcomes: readonly Outcome[]): boolean {
  return outcomes.every(
    ({ state }) =>
      state.errors.length > 0 ||
      state.sessions.every(({ phase, isClosed }) => phase !== 'committed' || isClosed),
  );
}

/** Whether a path has closed its producer after a commit, and has left it where the next call finds it. */
function keepsClosedProducer({ values }: Interpreter, state: State): boolean {
  const closed = closedSessionOf(state);
  return closed !== undefined && reachable(values, state, state.shared.keys(), 'data').has(closed.producer);
}

/**
 * Whether a failed call has closed a producer that it has created itself, and has left it in shared state.
 * Code that creates its producer on demand, as `producer ??= create()` does, expects further calls.
 */
export function keepsOwnClosedProducer({ values }: Interpreter, state: State, error: ErrorRecord): boolean {
  const { producer, origins } = error;
  const creation = creationSiteOf(producer);
  if (!creation || has(error, Status.Replaced) || !state.sessionOf(producer)?.isClosed) return false;
  const isOwn = origins.some(({ site }) => entrySiteOf(site) === entrySiteOf(creation));
  return isOwn && reachable(values, state, sharedAddresses(state), 'data').has(producer);
}

function usesProducerOfTopLevel({ project }: Interpreter, outcomes: readonly Outcome[]): boolean {
  return outcomes
    .flatMap(({ state }) => state.sessions.flatMap(({ producer }) => creationSiteOf(producer) ?? []))
    .map(entrySiteOf)
    .some(({ at }) => at === project.moduleOf(at.file)?.main.at);
}

interface Start {
  readonly state: State;
  /** The errors that a next call is known to follow, and that can affect it. */
  readonly certainErrors: ErrorRecord[];
  /** The `certainErrors`, and those that would affect a next call if there were one. */
  readonly errors: ErrorRecord[];
}

/** Whether a second call may never happen, and so serves only to find a recovery. */
const isOptional = ({ certainErrors, errors }: Start): boolean =>
  certainErrors.length === 0 && errors.length > 0;

/** The errors whose second call a limit has left out, each with the place of its entry point. */
export const errorsWithoutSecondCall = runState(() => new Map<ErrorRecord, Location>());

const isReplaced = (error: ErrorRecord): boolean => has(error, Status.Replaced);

const holdsRejection = (state: State): boolean =>
  sharedAddresses(state)
    .flatMap((address) => contentsOf(state.heap.get(address)))
    .some(isRejected);

const isClosedInLoop = (error: ErrorRecord): boolean => !!error.loop && has(error, Status.ClosedOrReplaced);

const hasReplaced = ({ errors }: Start): boolean => errors.some(isReplaced);

/**
 * Limits three groups separately, so that none displaces another: the calls that are certain to follow,
 * without and with a replaced producer, and those that may never happen.
 */
function withinLimit(starts: readonly Start[]): Start[] {
  const certain = starts.filter((start) => !isOptional(start));
  return [
    certain.filter((start) => !hasReplaced(start)),
    certain.filter(hasReplaced),
    starts.filter(isOptional),
  ].flatMap((group) => group.slice(0, MAX_SECOND_CALLS));
}

/** The different states from which the entry point may run again. */
function startsAfter(interpreter: Interpreter, entry: Entry, outcomes: readonly Outcome[]): Start[] {
  const { repeats, consumes, hasUnknownCallers } = behaviourOf(entry);
  const mayReplace = outcomes.some(
    ({ state }) => state.marks & WROTE_FAILURE_STATE || state.errors.some(isReplaced),
  );
  const isAlwaysClosed = alwaysCloses(outcomes);
  // A function that closes its producer after a commit too is meant to run once.
  const isOnDemand = hasUnknownCallers && !isAlwaysClosed && !usesProducerOfTopLevel(interpreter, outcomes);
  const starts = new Map<string, Start>();
  for (const { state, isThrow } of outcomes) {
    // `catch { await producer.close(); controller.abort(); }` has ended a loop. A call that never happens
    // would seem to reuse its producer.
    if (state.marks & STOPPED_BY_FAILURE && state.errors.some(isClosedInLoop)) continue;
    const isCalledAgain =
      !(state.marks & STOPPED) && (isThrow ? repeats === 'always' : repeats !== undefined);
    const mayBeCalledAgain = isOnDemand && !(state.marks & STOPPED);
    const certainErrors = state.errors.filter(
      (error) =>
        (isCalledAgain || (mayBeCalledAgain && keepsOwnClosedProducer(interpreter, state, error))) &&
        interpreter.host.outlastsCall(state, error),
    );
    const mayRecoverLater = (state.marks & WROTE_FAILURE_STATE) !== 0 || state.recoveryBranches.length > 0;
    // An application's error counts in a consumer, which may exit at the next record instead of rewinding.
    const mayNeedRecovery = ({ table }: ErrorRecord): boolean => table !== undefined || consumes === true;
    const hasWrittenState = (error: ErrorRecord): boolean =>
      mayRecoverLater && mayNeedRecovery(error) && !has(error, Status.ClosedOrReplaced);
    // If another path may replace the producer, the next call shows whether this one keeps it.
    const mayStayCached = (error: ErrorRecord): boolean =>
      mayReplace &&
      state.errors.length === 1 &&
      !isReplaced(error) &&
      interpreter.host.outlastsCall(state, error);
    // The next call shows whether a rejected promise that stays in shared state blocks it. The error of a
    // `connect()` may have no table, and comes before any begin.
    const mayBlock = ({ table }: ErrorRecord): boolean =>
      (table !== undefined || state.sessions.every(({ begin }) => !begin)) && holdsRejection(state);
    const errors = state.errors.filter(
      (error) =>
        certainErrors.includes(error) || hasWrittenState(error) || mayStayCached(error) || mayBlock(error),
    );
    const hasEndedShared =
      isCalledAgain &&
      state.errors.length === 0 &&
      (state.sessions.some(isSharedHandleEnded) ||
        (isAlwaysClosed && keepsClosedProducer(interpreter, state)));
    if (errors.length === 0 && !hasEndedShared) continue;

    const key = `${hasEndedShared} ${sharedKey(state)}`;
    const start = starts.getOrInsert(key, { state, certainErrors: [], errors: [] });
    start.certainErrors.push(...certainErrors);
    start.errors.push(...errors);
  }
  return [...starts.values()];
}

/**
 * Whether a call has removed data from its own input, as `delete payment.cardNumber` does. The second call
 * gets the same arguments, but they stand for the next record or request.
 */
function isClearedInput(address: Value, { fields }: HeapObject, { sessions }: State): boolean {
  const owners = ownersOf(address);
  // `publishers[tenant]` is shared, and `link` in `publish(link, record)` may have the producer.
  const isLookUp = owners.some((owner) => owner.kind === 'term' && ['index', 'entry'].includes(owner.op));
  const holdsProducer = sessions.some(({ producer }) => ownersOf(producer).includes(address));
  const isInput = partsOf(address).some((part) => isArgument(part)) && !isLookUp && !holdsProducer;
  return isInput && fields.values().some(isNullish);
}

/** What a second call inherits from the state in which the first one has ended. */
function inheritedState(interpreter: Interpreter, { state: before, errors }: Start): State {
  const state = new State(interpreter.shared);
  const kept = before.heap.entries().filter(([address, object]) => !isClearedInput(address, object, before));
  state.replaceHeap(new Map(kept));
  clearSettledPromises(interpreter, state);
  // Closed producers stay closed. After an error, those that are not set up yet stay so. Without an
  // error, the call is made to see whether it reuses an ended transaction, so that one is kept.
  state.sessions = before.sessions.filter(
    (session) =>
      session.isClosed || (errors.length > 0 ? isUninitialised(session) : isSharedHandleEnded(session)),
  );
  state.recoveryBranches = before.recoveryBranches;
  return state;
}

function runSecondCall(interpreter: Interpreter, entry: Entry, start: State, site: Site, first: Site): void {
  for (const state of afterMiddleware(interpreter, entry, start, site)) {
    // Reuse the first call's arguments, so that a look-up such as `producers.get(partition)` finds the same
    // producer.
    for (const outcome of invoke(interpreter, entry, site, { state, argumentsAt: first })) {
      interpreter.host.exit({ ...outcome, kind: outcome.isThrow ? 'throw' : 'return', entry, site });
    }
  }
}

export function callAgain(
  interpreter: Interpreter,
  entry: Entry,
  first: Site,
  outcomes: readonly Outcome[],
): void {
  let optionalSteps = 0;
  const remaining = new Set(startsAfter(interpreter, entry, outcomes));
  for (const start of withinLimit([...remaining])) {
    const { certainErrors, errors } = start;
    if (isOptional(start) && optionalSteps > MAX_OPTIONAL_STEPS) break;
    remaining.delete(start);

    const stepsLeft = interpreter.stepsLeft + interpreter.reserve;
    // Each start has its own site, because a summary of an earlier start would hide this one's events.
    const site = first.caller ? new Site(first.caller.at).child(first, first.at) : new Site(first.at);
    const inherited = inheritedState(interpreter, start);
    if (entry.route && errors.length > 0) searchOtherFiles(interpreter);
    interpreter.events.callingAgain(errors);
    interpreter.previous = certainErrors;
    runSecondCall(interpreter, entry, inherited, site, first);
    interpreter.previous = undefined;
    optionalSteps += isOptional(start) ? stepsLeft - interpreter.stepsLeft - interpreter.reserve : 0;
  }
  for (const error of [...remaining].flatMap(({ errors }) => errors)) {
    errorsWithoutSecondCall(interpreter).set(error, entry.at ?? interpreter.coverage.current.at);
  }
}
