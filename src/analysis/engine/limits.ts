/* Notes that the engine gives up a path. */
import type { Site } from '../domain/sites.js';
import type { Outcome, State } from '../domain/state.js';
import type { IrFunction } from '../ir/instructions.js';
import { namesBegin } from '../selection/relevance.js';
import type { Invocation, Limit, Machine, PathEnd } from './machine.js';

/** The most states that one block keeps apart. */
export const MAX_STATES = 256;
export const MAX_CALL_DEPTH = 64;

/** @param fn - The function that the path would have executed. */
export function noteLimit(m: Machine, kind: Limit['kind'], site: Site, state: State, fn: IrFunction): void {
  // The wiring files report their limits in their own runs.
  if (m.wiring) return;
  // While steps are in reserve, no transaction has begun.
  const isBusy = state.isBusy && m.reserve === 0;
  m.limits.push({
    kind,
    site,
    mayHideMistake: isBusy || (fn.at.file === m.project.linted.file && namesBegin(fn)),
  });
}

/** Ends a path that reaches no exit. Nothing is concluded from it, and `explain` gives the reason. */
export function endPath(
  m: Machine,
  { state, site }: Pick<Invocation, 'state' | 'site'>,
  reason: PathEnd,
): Outcome[] {
  m.events.ended(state, site, reason);
  return [];
}
