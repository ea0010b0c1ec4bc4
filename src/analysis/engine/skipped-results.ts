/* Computes, when a check or a model needs it, the value of an import or of a call that the path has passed over. */
import { Site } from '../domain/sites.js';
import type { Outcome, State } from '../domain/state.js';
import { Flag, libraryNameOf, nameIn, type Term, type Value } from '../domain/values.js';
import { invoke, muted } from './invoke.js';
import type { Machine } from './machine.js';

/** Helpers that call helpers are followed this far. */
const MAX_DEPTH = 4;

/** The function in a term for a call. That of a function inside of another has been replaced by a digest, and is not found. */
function resultsOfCall(m: Machine, state: State, call: Term): Outcome[] {
  const [first, ...args] = call.args;
  // A call with constant arguments is wrapped in a second term.
  if (call.site) return first?.kind === 'term' ? resultsOfCall(m, state, first) : [];
  const callee = first && m.force(state, first);
  if (callee?.kind !== 'closure' || callee.fn.isGenerator || m.project.isTransacting(callee.fn)) return [];
  const given = callee.fn.parameters.map((_, index) => args[index] ?? m.values.undefined);
  const outcomes = muted(m, () =>
    invoke(m, { callee, receiver: undefined, args: given }, new Site(callee.fn.at)),
  );
  return outcomes.filter(({ isThrow }) => !isThrow);
}

/** What a call of the project's code returns on each path, if the call was not executed. None for any other value. */
export const skippedResults = (m: Machine, state: State, value: Value): Outcome[] =>
  value.kind === 'term' && nameIn(value, 'call') !== undefined ? resultsOfCall(m, state, value) : [];

/** Whether a value is made from the time, a random value or the process id, in this file or by an imported constant or helper. */
export function changesAtStart(m: Machine, state: State, given: Value, depth = MAX_DEPTH): boolean {
  const value = m.force(state, given);
  if (value.flags & Flag.Volatile || /^process[.:]p?pid$/.test(libraryNameOf(value) ?? '')) return true;
  if (value.kind !== 'term') return false;
  const results = depth > 0 ? skippedResults(m, state, value) : [];
  return results.length > 0
    ? results.every((result) => changesAtStart(m, result.state, result.value, depth - 1))
    : value.args.some((arg) => changesAtStart(m, state, arg, depth));
}
