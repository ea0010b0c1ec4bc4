/* Keeps the error records of a state up to date as errors are thrown, caught and passed on. */
import {
  has,
  newError,
  OWN_ERROR,
  Status,
  withGuess,
  withStatus,
  type ErrorRecord,
  type Fault,
} from '../domain/errors.js';
import { digest, reachable, taintOf, type Extent } from '../domain/reachability.js';
import { isActive } from '../domain/sessions.js';
import { isWithin, type Site } from '../domain/sites.js';
import { throwing, type Outcome, type State } from '../domain/state.js';
import type { Term, Value } from '../domain/values.js';
import type { Machine } from './machine.js';

/** The errors that the values hold. */
export const errorsIn = (
  m: Machine,
  state: State,
  values: readonly Value[],
  extent: Extent = 'data',
): number => (state.errors.length === 0 ? 0 : taintOf(state, reachable(m.values, state, values, extent)));

export const caughtErrors = (state: State): number =>
  state.errors.reduce((bits, error) => (has(error, Status.Caught) ? bits | error.bit : bits), 0);

export function mark(state: State, taint: number, status: number): void {
  if (taint !== 0) state.updateErrors((error) => (error.bit & taint ? withStatus(error, status) : error));
}

/** The path has passed something that may end a retry. Once the retry has begun, nothing counts any more. */
export function markBounded(state: State, status: number = Status.Bounded): void {
  state.updateErrors((error) =>
    has(error, Status.Caught) && !has(error, Status.Restarted) ? withStatus(error, status) : error,
  );
}

/** Nothing is reported any more for these errors, unless the other side of the condition joins this path. */
export function guess(state: State, taint: number, condition: Site, side: boolean): void {
  state.updateErrors((error) =>
    error.bit & taint
      ? { ...error, faults: error.faults.map((fault) => withGuess(fault, condition, side)) }
      : error,
  );
}

const withSink = (error: ErrorRecord, sink: Site): ErrorRecord =>
  error.abort || error.table?.operation === 'abort' ? { ...error, sink } : error;

/** Unknown code, or the caller of an entry point, has received these errors. */
export function surface(state: State, taint: number, sink: Site): void {
  if (taint !== 0)
    state.updateErrors((error) =>
      error.bit & taint ? withSink(withStatus(error, Status.Surfaced), sink) : error,
    );
}

/** An error of the application's own is tracked only if it interrupts a transaction, or follows its commit. */
function trackOwnError(state: State, site: Site, carrier: Value | undefined): void {
  const session = state.sessions.find(isActive) ?? state.sessions.find(({ phase }) => phase === 'committed');
  if (!session) return;
  const payloads = session.phase === 'committed' ? session.payloads : [];
  state.putError({
    ...newError(OWN_ERROR, session.producer, {
      site,
      call: undefined,
      begin: session.begin,
      mask: 1n,
      payloads,
      commit: session.end,
    }),
    carrier,
  });
}

/** The outcome of unknown code that throws. */
export function throwOwnError(m: Machine, state: State, site: Site): Outcome {
  trackOwnError(state, site, undefined);
  return throwing(state, m.values.term('error', [], { taint: OWN_ERROR }));
}

/** A value is thrown, or a promise is rejected with it. If it holds no error, it replaces those being handled. */
export function onThrow(m: Machine, state: State, value: Value, site: Site): void {
  let taint = errorsIn(m, state, [value]);
  if (taint === 0) {
    taint = caughtErrors(state);
    if (state.errors.length === 0) trackOwnError(state, site, value);
    state.updateErrors((error) => (error.bit & taint ? { ...error, carrier: value } : error));
  }
  state.updateErrors((error) =>
    error.bit & taint ? { ...error, status: error.status & ~(Status.Caught | Status.Returned) } : error,
  );
  m.host.step(state, taint, 'throws', site);
}

export function setHandler(state: State, taint: number, handler: Site): void {
  if (taint !== 0)
    state.updateErrors((error) =>
      error.bit & taint ? { ...error, faults: error.faults.map((fault) => ({ ...fault, handler })) } : error,
    );
}

export function onCatch(m: Machine, state: State, value: Value, handler: Site, isFinally = false): void {
  const taint = errorsIn(m, state, [value]);
  state.hasCaught = true;
  if (taint & OWN_ERROR) m.ownErrorHandlers.add(handler);
  setHandler(state, taint, handler);
  mark(state, taint, Status.Caught);
  if (!isFinally) state.updateErrors((error) => (error.bit & taint ? withSink(error, handler) : error));
}

/**
 * Notes an effect that others can see: an unknown call, an assignment to shared state, a returned value. One that only paths with an error
 * have may be the recovery, or may tell somebody of the failure.
 */
export function signal(
  m: Machine,
  state: State,
  site: Site,
  parts: readonly Value[],
  kind: 'hands-on' | 'stores' | 'returns',
  subject: Site | Value = site,
): void {
  const key = `${'kind' in subject ? 'value' : 'site'} ${subject.id}:${parts.map((part) => literalsOf(digest(m.values, state, part, 2), 2)).join()}`;
  if (state.isRoutine) m.routine.add(key);
  if (state.errors.length === 0 || m.routine.has(key)) return;
  // Paths without an error may still come to the same effect, so that the verdict has to wait.
  const add = (fault: Fault): Fault =>
    fault.signals.includes(key) || fault.signals.length >= MAX_SIGNALS
      ? fault
      : { ...fault, signals: [...fault.signals, key] };
  state.updateErrors((error) =>
    has(error, Status.Caught) ? { ...error, faults: error.faults.map(add) } : error,
  );
  m.host.step(state, caughtErrors(state), kind === 'hands-on' ? 'unseen' : kind, site);
}

const MAX_SIGNALS = 4;

/** Whether the path of a fault has had an effect that no path without an error has. Final once all entry points have run. */
export const hasSignalled = ({ routine }: Machine, { signals }: Fault): boolean =>
  signals.length >= MAX_SIGNALS || signals.some((key) => !routine.has(key));

/** The constants in a value, as text. */
function literalsOf(value: Value, depth: number): string {
  if (value.kind === 'constant') return String(value.value);
  return value.kind === 'term' && value.op.startsWith('{') && depth > 0
    ? `(${value.args.map((arg) => literalsOf(arg, depth - 1)).join()})`
    : '';
}

/** A root takes a new value: what the state knows of the old one no longer applies. A loop passes a `mark` of its own, to take it back. */
export function age(state: State, root: Term, mark: Term = root): void {
  const isDerived = (value: Value): boolean => value.kind === 'term' && value.roots.includes(root);
  if (state.facts.some(({ term }) => isDerived(term)))
    state.facts = state.facts.filter(({ term }) => !isDerived(term));
  if (state.sessions.some(({ producer }) => isDerived(producer)))
    state.sessions = state.sessions.filter(({ producer }) => !isDerived(producer));
  state.updateErrors((error) =>
    error.aged.includes(mark) ? error : { ...error, aged: [...error.aged, mark] },
  );
}

/** A loop has ended: its element stands for any of the elements again. */
export function rejuvenate(state: State, roots: readonly Term[]): void {
  state.updateErrors((error) =>
    error.aged.some((root) => roots.includes(root))
      ? { ...error, aged: error.aged.filter((root) => !roots.includes(root)) }
      : error,
  );
}

export function onBackEdge(state: State, loop: Site): void {
  state.isEnteringLoop = false;
  if (state.facts.some(({ site }) => isWithin(site, loop)))
    state.facts = state.facts.filter(({ site }) => !isWithin(site, loop));
  state.updateErrors((error) =>
    error.loop !== loop && error.faults.some(({ site }) => isWithin(site, loop)) ? { ...error, loop } : error,
  );
}
