/*
 * Calls into other files. A transaction that its own file has analysed is one operation to the linted file: it succeeds, or one of its
 * calls fails. What else can go wrong around it (a failed abort, an exception of the application's, a dropped promise) is checked there.
 */
import { oncePer } from '../../support/memoize.js';
import { hasEnded, isActive } from '../domain/sessions.js';
import type { Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import type { Closure } from '../domain/values.js';
import { isModelCode } from '../project/project.js';
import type { Frame, Invocation, Machine } from './machine.js';

/** How a new activation relates to the linted file. */
export function originOf(m: Machine, { fn }: Closure, { frame, state, code }: Invocation): Frame['origin'] {
  if (fn.at.file === m.project.linted.file) return 'linted';
  if (!frame || frame.origin === 'linted')
    return isModelCode(fn.at) || state.sessions.some(isActive) ? 'linted' : 'imported';
  const isDropped = fn.isAsync && !isModelCode(fn.at) && code?.isDiscarded === true && !code.isAwaited;
  return isDropped && !state.sessions.some(isActive) ? 'detached' : frame.origin;
}

/** The sites of the detached calls that a path without an error has executed. */
const detachedCalls = oncePer<Machine, [], Set<Site>>(() => new Set());

/** Whether a call is one that imported code starts and drops, and that another path has already run. It can show nothing more. */
export function isDetachedAgain(m: Machine, closure: Closure, call: Invocation): boolean {
  if (call.frame?.origin !== 'imported' || originOf(m, closure, call) !== 'detached') return false;
  const isKnown = detachedCalls(m).has(call.site);
  if (call.state.errors.length === 0) detachedCalls(m).add(call.site);
  return isKnown;
}

/** Whether imported code is running, and all transactions of the path are checked in their own files. */
export function isUnderContract(m: Machine, { sessions }: State, frame: Frame | undefined): boolean {
  if (!frame || frame.origin === 'linted') return false;
  const begun = sessions.filter(({ phase }) => phase !== 'unknown');
  return begun.length > 0 && begun.every(({ begin }) => begin && m.hasContract(begin));
}

/** Reduces a state that leaves an imported function to what its caller can observe: the failure of Kafka, or else the last commit. */
export function applyContract(m: Machine, state: State, frame: Frame): void {
  if (state.sessions.some(({ phase }) => phase === 'open') || !isUnderContract(m, state, frame)) return;
  const isInside = (site: Site | undefined): boolean =>
    site?.chain.includes(frame.site) === true && site.at.file !== m.project.linted.file;
  state.updateErrors((error) =>
    !error.table && error.faults.every(({ site, commit }) => commit && isInside(site)) ? undefined : error,
  );
  const last = state.sessions.findLast(({ begin }) => isInside(begin));
  if (last && state.sessions.length > 1)
    state.sessions = state.sessions.filter(
      (session) =>
        session === last ||
        !hasEnded(session) ||
        state.errors.some(({ producer }) => producer === session.producer),
    );
}
