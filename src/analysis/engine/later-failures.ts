/*
 * A loop that survives failures takes each of them into its next round, where each call can fail again. Paths that leave their errors behind at
 * one place, with the same typestate and shared state, are joined for that purpose: only the first repeats the failures that are known.
 */
import { oncePer } from '../../support/memoize.js';
import type { ErrorRecord } from '../domain/errors.js';
import { sharedContents } from '../domain/reachability.js';
import type { Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import type { Machine } from './machine.js';

const continuations = oncePer<Machine, [], Set<string>>(() => new Set());
const failedCalls = oncePer<Machine, [], Set<Site>>(() => new Set());

/** A path has gone on to other work at a site, and no longer has these errors. */
export function joinContinuation(
  m: Machine,
  state: State,
  site: Site,
  abandoned: readonly ErrorRecord[],
): void {
  if (abandoned.length === 0 || state.errors.length > 0) return;
  const handlers = abandoned.map(({ faults }) => faults[0]?.handler?.id);
  const key = [site.id, state.key, ...handlers, ...sharedContents(state).sort()].join(' ');
  state.skipsKnownFailures = continuations(m).has(key);
  continuations(m).add(key);
}

/** Whether a path follows the failure of the call at a site. From then on, that failure is known. */
export function followsFailure(m: Machine, state: State, site: Site): boolean {
  if (state.errors.length > 0) return true;
  if (state.skipsKnownFailures && failedCalls(m).has(site)) return false;
  failedCalls(m).add(site);
  return true;
}
