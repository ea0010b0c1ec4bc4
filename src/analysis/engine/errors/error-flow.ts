/* Keeps the error records of a state up to date as errors are thrown, caught and passed on. */
import { withDoubt, DoubtReason } from '../../domain/doubts.ts';
import {
  has,
  newError,
  APPLICATION_ERROR,
  OWN_VARIANT_MASK,
  Status,
  withStatus,
  type ErrorRecord,
  type ErrorOrigin,
} from '../../domain/errors.ts';
import { reachable, taintOf, type Extent } from '../../domain/reachability.ts';
import { isActive } from '../../domain/sessions.ts';
import { isWithin, entrySiteOf, type Site } from '../../domain/sites.ts';
import { throwing, type Outcome, type State } from '../../domain/state.ts';
import { changesWith, type Term, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../interpreter.ts';

/** The bit set of the errors that the values hold. */
export const errorsIn = (
  interpreter: Interpreter,
  state: State,
  values: readonly Value[],
  extent: Extent = 'data',
): number =>
  state.errors.length === 0 ? 0 : taintOf(state, reachable(interpreter.values, state, values, extent));

/** The bits of the errors that pass a test. */
export const errorsWhere = ({ errors }: State, test: (error: ErrorRecord) => boolean): number =>
  errors.reduce((bits, error) => (test(error) ? bits | error.bit : bits), 0);

export const caughtErrors = (state: State): number =>
  errorsWhere(state, (error) => has(error, Status.Caught));

/** Whether a site is inside a handler that has caught one of the path's errors. */
export const isInHandler = ({ errors }: State, site: Site): boolean =>
  errors.some(({ origins }) => origins.some(({ handler }) => handler && isWithin(site, handler)));

/** Adds a status to the errors in `taint`. */
export function mark(state: State, taint: number, status: number): void {
  if (taint !== 0) state.updateErrors((error) => (error.bit & taint ? withStatus(error, status) : error));
}

/**
 * Clears `Status.Assigned`, set by `catch (error) { failure = error; }`, once no live variable has the error.
 * `live` are the values of the activation's live variables. Only the errors that were raised inside the
 * activation are considered, because a caller's variable may hold any other.
 */
export function forgetDeadAssignments(
  interpreter: Interpreter,
  state: State,
  live: readonly Value[],
  activation: Site,
): void {
  const assigned = errorsWhere(
    state,
    (error) =>
      has(error, Status.Assigned) &&
      error.origins.every(({ site }) => site.chain.includes(activation) || entrySiteOf(site) === activation),
  );
  if (assigned === 0) return;

  const dead = assigned & ~errorsIn(interpreter, state, [...live, ...state.heap.keys()], 'local');
  state.updateErrors((error) =>
    error.bit & dead ? { ...error, status: error.status & ~Status.Assigned } : error,
  );
}

/** Records that the code at `site` discards or replaces the producer that raised these errors. */
export function markReplaced(interpreter: Interpreter, state: State, taint: number, site: Site): void {
  if (taint !== 0) interpreter.events.replacing(state, site);
  mark(state, taint, Status.ClosedOrReplaced | Status.Replaced);
}

export function updateOrigins(
  state: State,
  taint: number,
  change: (origin: ErrorOrigin) => Partial<ErrorOrigin>,
): void {
  const changed = (origin: ErrorOrigin): ErrorOrigin => ({ ...origin, ...change(origin) });
  state.updateErrors((error) =>
    error.bit & taint ? { ...error, origins: error.origins.map(changed) } : error,
  );
}

const mayBeRetried = (error: ErrorRecord): boolean =>
  has(error, Status.Caught) && !has(error, Status.Restarted);

/**
 * Records on the caught errors that the path has passed a test that may stop a retry. An error whose retry
 * has already begun is left unchanged.
 */
export function markBounded(state: State, status: number = Status.Bounded): void {
  state.updateErrors((error) => (mayBeRetried(error) ? withStatus(error, status) : error));
}

/** Like {@link markBounded}, but only until the sides of the branch meet again. */
export function markBoundedBy(state: State, site: Site, side: boolean): void {
  state.updateErrors((error) =>
    mayBeRetried(error)
      ? { ...error, bound: withDoubt(error.bound, site, DoubtReason.Progress, side) }
      : error,
  );
}

/**
 * Notes that the handling of these errors depends on something that the analysis cannot decide. `side` is
 * given for a branch.
 */
export function doubt(state: State, taint: number, site: Site, reason: DoubtReason, side?: boolean): void {
  updateOrigins(state, taint, (origin) => ({ doubt: withDoubt(origin.doubt, site, reason, side) }));
}

/** Sets {@link ErrorRecord.recipient}, but only if an abort has raised the error or followed it. */
const withRecipient = (error: ErrorRecord, recipient: Site): ErrorRecord =>
  error.abort || error.table?.operation === 'abort' ? { ...error, recipient } : error;

/** Marks these errors as surfaced: unknown code, or the caller of an entry point, has received them. */
export function surface(state: State, taint: number, recipient: Site): void {
  if (taint !== 0) {
    state.updateErrors((error) =>
      error.bit & taint ? withRecipient(withStatus(error, Status.Surfaced), recipient) : error,
    );
  }
}

/**
 * Records an error that does not come from Kafka. It is tracked only if it interrupts a transaction or
 * follows a commit.
 */
function trackApplicationError(state: State, site: Site, thrownAs: Value | undefined, mask: bigint): void {
  const session = state.sessions.find(isActive) ?? state.sessions.find(({ phase }) => phase === 'committed');
  if (!session) return;

  const isCommitted = session.phase === 'committed';
  const payloads = isCommitted ? session.payloads : [];
  state.putError({
    ...newError(APPLICATION_ERROR, session.producer, {
      site,
      call: undefined,
      begin: session.begin,
      mask,
      payloads,
      commit: session.end,
      doubt: isCommitted ? session.doubt : undefined,
    }),
    status: isCommitted && session.raceLoser ? Status.Raced : 0,
    thrownAs,
  });
}

/** The outcome of unknown code that throws. */
export function throwApplicationError(
  interpreter: Interpreter,
  state: State,
  site: Site,
  variants = OWN_VARIANT_MASK,
): Outcome {
  trackApplicationError(state, site, undefined, variants);
  return throwing(state, interpreter.values.term('error', [], { taint: APPLICATION_ERROR }));
}

export function markPropagating(state: State, taint: number): void {
  const handled = Status.Caught | Status.Returned;
  state.updateErrors((error) =>
    error.bit & taint && has(error, handled) ? { ...error, status: error.status & ~handled } : error,
  );
}

/**
 * Handles a `throw` or a rejection. If the value holds no tracked error, as in
 * `catch { throw new Error('failed'); }`, it carries the caught errors from now on.
 */
export function onThrow(interpreter: Interpreter, state: State, value: Value, site: Site): void {
  let taint = errorsIn(interpreter, state, [value]);
  if (taint === 0) {
    taint = caughtErrors(state);
    if (state.errors.length === 0) trackApplicationError(state, site, value, OWN_VARIANT_MASK);
    state.updateErrors((error) => (error.bit & taint ? { ...error, thrownAs: value } : error));
  }
  markPropagating(state, taint);
  interpreter.events.step(state, taint, 'throws', site);
}

export function setHandler(state: State, taint: number, handler: Site): void {
  updateOrigins(state, taint, () => ({ handler }));
}

export function onCatch(
  interpreter: Interpreter,
  state: State,
  value: Value,
  handler: Site,
  isFinally = false,
): void {
  const taint = errorsIn(interpreter, state, [value]);
  state.hasCaught = true;
  if (taint & APPLICATION_ERROR) interpreter.applicationErrorHandlers.add(handler);
  setHandler(state, taint, handler);
  mark(state, taint, Status.Caught);
  if (!isFinally) state.updateErrors((error) => (error.bit & taint ? withRecipient(error, handler) : error));
}

/**
 * Records that a fresh term, such as a loop's element, takes a new value, and forgets what the state knew
 * about the old one. A loop passes a separate `mark`, so that `undoInvalidation` can remove it when the loop
 * ends.
 */
export function invalidate(state: State, freshTerm: Term, mark: Term = freshTerm): void {
  const isDerived = (value: Value): boolean =>
    value.kind === 'term' && value.freshTerms.some((input) => changesWith(input, freshTerm));
  if (state.facts.some(({ term }) => isDerived(term))) {
    state.facts = state.facts.filter(({ term }) => !isDerived(term));
  }
  if (state.sessions.some(({ producer }) => isDerived(producer))) {
    state.sessions = state.sessions.filter(({ producer }) => !isDerived(producer));
  }

  // The records that an earlier iteration committed are not those that this iteration sends.
  for (const session of state.sessions) {
    if (session.phase === 'committed' && session.payloads.some(isDerived)) {
      state.putSession({ ...session, payloads: session.payloads.filter((sent) => !isDerived(sent)) });
    }
  }
  // The same holds for an earlier iteration's send that has lost a race against a timer.
  for (const { raceLoser, ...session } of state.sessions.filter((session) => session.raceLoser)) {
    if (raceLoser?.payload && isDerived(raceLoser.payload)) {
      state.putSession({ ...session, raceLoser: { ...raceLoser, payload: undefined } });
    }
  }
  state.updateErrors((error) =>
    error.invalidated.includes(mark) ? error : { ...error, invalidated: [...error.invalidated, mark] },
  );
}

/** Undoes `invalidate` when a loop ends. After the loop, its element represents any of the elements again. */
export function undoInvalidation(state: State, freshTerms: readonly Term[]): void {
  state.updateErrors((error) =>
    error.invalidated.some((freshTerm) => freshTerms.includes(freshTerm))
      ? { ...error, invalidated: error.invalidated.filter((freshTerm) => !freshTerms.includes(freshTerm)) }
      : error,
  );
}

/**
 * Whether an error arose in an earlier iteration of the loop at `site`, either in a transaction that began in
 * that iteration or while a producer was initialised.
 */
function isFromIteration({ loop, table, origins }: ErrorRecord, site: Site): boolean {
  if (!loop || loop.caller !== site.caller || !isWithin(site, loop)) return false;
  return table?.operation === 'init' || origins.every(({ begin }) => begin && isWithin(begin, loop));
}

/**
 * Whether an iteration has failed in a way that cannot affect later ones, so the loop need not be followed
 * further. That holds if the error has not been caught (its promise is not awaited yet), or if the callback
 * of an array method has already replaced the producer.
 *
 * @param isOverCallbacks - The loop is in a model, such as that of `forEach`.
 */
export const hasIsolatedFailure = ({ errors }: State, site: Site, isOverCallbacks = false): boolean =>
  errors.some(
    (error) =>
      (!has(error, Status.Caught) || (has(error, Status.ClosedOrReplaced) && isOverCallbacks)) &&
      isFromIteration(error, site),
  );

/** Starts another iteration: forgets the conditions tested in the loop, and notes the loop on its errors. */
export function onBackEdge(state: State, loop: Site): void {
  state.isEnteringLoop = false;
  if (state.facts.some(({ site }) => isWithin(site, loop))) {
    state.facts = state.facts.filter(({ site }) => !isWithin(site, loop));
  }
  // This is at least the second back edge since the error. The tests that the path has passed have only
  // skipped an iteration, as `if (isCoolingDown()) continue` does, so they lead to no recovery.
  if (state.recoveryBranches.length > 0 && state.errors.some((error) => error.loop === loop)) {
    state.recoveryBranches = state.recoveryBranches.filter(({ kind }) => kind === 'handler');
  }
  state.updateErrors((error) =>
    error.loop !== loop && error.origins.some(({ site }) => isWithin(site, loop))
      ? { ...error, loop }
      : error,
  );
}
