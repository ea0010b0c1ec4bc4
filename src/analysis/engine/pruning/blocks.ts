/* Prunes the states that meet at one point of a function, once the run is costly. */
import { has, Status } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Interpreter } from '../interpreter.ts';
import { Stage } from './pruning.ts';
import {
  controlOutlinesOf,
  hasFailedCommit,
  hasOpenTransaction,
  needsNoRecovery,
  outlinesOf,
  SeenTraits,
} from './traits.ts';

/** Fewer states than this are all kept. */
const MIN_STATES_TO_PRUNE = 3;

/** A key for the mistakes that a path can still show. Undefined if it has no error, or needs a recovery. */
function remainingMistakesOf(state: State): string | undefined {
  const [first] = state.errors;
  if (!first || !needsNoRecovery(state)) return undefined;

  const isApplicationErrorInTransaction = !first.table && hasOpenTransaction(state);
  return `${hasFailedCommit(state)} ${has(first, Status.Caught)} ${isApplicationErrorInTransaction}`;
}

/** The states that have a trait (see traits.ts) which no earlier state in the list has. */
export function pruned(
  interpreter: Interpreter,
  site: Site,
  states: State[],
  live: readonly number[],
): State[] {
  const { pruning, ledger } = interpreter;
  if (states.length < MIN_STATES_TO_PRUNE || !pruning.hasReached(Stage.Costly)) return states;

  const seenTraits = new SeenTraits();
  const seenMistakes = new Set<string>();
  const kept = states.filter((state) => {
    const locals = live.map((register) => state.registers[register]);
    // If the producer may still be broken, any flag may decide whether it is used again.
    const outlines = needsNoRecovery(state)
      ? controlOutlinesOf(locals)
      : outlinesOf(interpreter, state, locals);
    const hasNewTrait = seenTraits.add(state, outlines);
    if (!hasNewTrait) return false;

    // Severe pruning drops a state despite its new trait, if an earlier one can show the same mistakes.
    const mistakes = pruning.hasReached(Stage.Severe) ? remainingMistakesOf(state) : undefined;
    if (mistakes === undefined) return true;
    const isFirst = !seenMistakes.has(mistakes);
    seenMistakes.add(mistakes);
    if (!isFirst && state.errors.some(({ table }) => table)) ledger.noteDrop('lost-errors', site);
    return isFirst;
  });

  if (kept.length < states.length) ledger.noteDrop('pruned', site);
  return kept;
}
