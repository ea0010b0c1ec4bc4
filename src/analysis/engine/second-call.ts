/*
 * An entry point that is known to be called again runs once more from each shared state that a failure has left behind, with no further
 * failure. The host ends each path at its first begin, and so learns which producer the next request, message or tick gets.
 */
import { has, Status, type ErrorRecord } from '../domain/errors.js';
import { sharedContents } from '../domain/reachability.js';
import type { Session } from '../domain/sessions.js';
import { Site } from '../domain/sites.js';
import { newMark, State, type Outcome } from '../domain/state.js';
import { traitsOf } from './entry-kinds.js';
import { invoke } from './invoke.js';
import type { Entry, Machine } from './machine.js';

/** The path has stopped a timer, a server or a consumer, so that there may be no further call. */
export const STOPPED = newMark();

/** The most states from which one entry point runs again with its old producer. As many more may have a new one. */
const MAX_STATES = 6;

/** Equal for states that the next call cannot tell apart. */
function sharedKey(state: State): string {
  const closed = state.sessions.filter(({ isClosed }) => isClosed).map(({ producer }) => producer.id);
  return [...sharedContents(state).sort(), ...closed].join(' ');
}

/** Whether a call has ended a transaction that began elsewhere. The next call may get the same, ended transaction object. */
const isSharedHandleEnded = ({ phase, begin, handle, producer }: Session): boolean =>
  (phase === 'committed' || phase === 'aborted') &&
  !begin &&
  handle !== producer &&
  handle.kind === 'term' &&
  handle.op === 'resource';

interface Start {
  readonly state: State;
  readonly errors: ErrorRecord[];
}

const hasReplaced = ({ errors }: Start): boolean => errors.some((error) => has(error, Status.Replaced));

const withinLimit = (starts: readonly Start[]): Start[] => [
  ...starts.filter((start) => !hasReplaced(start)).slice(0, MAX_STATES),
  ...starts.filter(hasReplaced).slice(0, MAX_STATES),
];

export function callAgain(m: Machine, entry: Entry, first: Site, outcomes: readonly Outcome[]): void {
  const { repeats } = traitsOf(entry);
  const starts = new Map<string, Start>();
  for (const { state, isThrow } of repeats ? outcomes : []) {
    const errors = state.errors.filter((error) => m.host.outlastsCall(state, error));
    const hasEndedShared = state.errors.length === 0 && state.sessions.some(isSharedHandleEnded);
    if (
      (errors.length === 0 && !hasEndedShared) ||
      state.marks & STOPPED ||
      (isThrow && repeats !== 'always')
    )
      continue;
    const key = `${hasEndedShared} ${sharedKey(state)}`;
    if (starts.get(key)?.errors.push(...errors) === undefined) starts.set(key, { state, errors });
  }
  const site = first.caller ? new Site(first.caller.at).child(first, first.at) : new Site(first.at);
  for (const { state: before, errors } of withinLimit([...starts.values()])) {
    const state = new State(m.shared);
    state.replaceHeap(new Map(before.heap));
    state.sessions = before.sessions.filter(
      (session) =>
        session.isClosed || (errors.length > 0 ? session.setup === 'new' : isSharedHandleEnded(session)),
    );
    m.previous = errors;
    // Reuse the first call's arguments, so that a look-up such as `producers.get(partition)` finds the same producer.
    invoke(m, entry, site, { state, argumentsAt: first });
    m.previous = undefined;
  }
}
