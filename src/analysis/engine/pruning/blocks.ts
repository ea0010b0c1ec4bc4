/* Prunes the states that meet at one point of a function, once the run is costly. */
import { has, Status } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import type { Interpreter } from '../interpreter.js';
import { Stage } from './pruning.js';
import {
  controlOutlinesOf,
  hasFailedCommit,
  hasOpenTransaction,
  needsNoRecovery,
  outlinesOf,
  SeenTraits,
} from './traits.js';

/** Equal for the paths that need no recovery, and on which the same mistakes are left to find. */
function settledKeyOf(state: State): string | undefined {
  const [first] = state.errors;
  if (!first || !needsNoRecovery(state)) return undefined;
  return `${hasFailedCommit(state)} ${has(first, Status.Caught)} ${!first.table && hasOpenTransaction(state)}`;
}

/** The states that have a trait which none before them has. */
export function pruned(
  interpreter: Interpreter,
  site: Site,
  states: State[],
  live: readonly number[],
): State[] {
  if (states.length < 3 || !interpreter.pruning.hasReached(Stage.Costly)) return states;
  const seen = new SeenTraits();
  const settled = new Set<string>();
  const kept = states.filter((state) => {
    const locals = live.map((register) => state.registers[register]);
    // Any flag may decide whether a broken producer is used again.
    const isNew = seen.add(
      state,
      needsNoRecovery(state) ? controlOutlinesOf(locals) : outlinesOf(interpreter, state, locals),
    );
    const key = isNew && interpreter.pruning.hasReached(Stage.Severe) ? settledKeyOf(state) : undefined;
    if (key === undefined) return isNew;
    const isFirst = !settled.has(key);
    settled.add(key);
    if (!isFirst && state.errors.some(({ table }) => table)) interpreter.pruning.noteGap('lost-errors');
    return isFirst;
  });
  if (kept.length < states.length) interpreter.pruning.noteDropped(site);
  return kept;
}
