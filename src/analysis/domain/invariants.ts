/* What joins and checks assume of every state. */
import { failInvariant } from '../../support/invariant.ts';
import { APPLICATION_ERROR, type ErrorRecord } from './errors.ts';
import type { Site } from './sites.ts';
import type { State } from './state.ts';

function problemInError({ bit, table, origins }: ErrorRecord): string | undefined {
  if (bit === 0 || (bit & (bit - 1)) !== 0) return 'an error does not have exactly one taint bit';
  if ((bit === APPLICATION_ERROR) !== (table === undefined)) {
    return "an error's taint bit does not match its origin";
  }
  if (origins.length === 0) return 'an error has no origin';
  for (const { mask } of origins) {
    if (mask === 0n) return 'an origin has no variant left';
    if (table && (mask & ~table.all) !== 0n) return "an origin has a variant outside its error's table";
  }
  return undefined;
}

function problemInState({ errors, sessions }: State): string | undefined {
  let bits = 0;
  for (const error of errors) {
    const problem = bits & error.bit ? 'two errors have the same taint bit' : problemInError(error);
    if (problem) return problem;
    bits |= error.bit;
  }
  // Joins pair the sessions of two states by position.
  let previous = -Infinity;
  for (const { producer } of sessions) {
    if (producer.id <= previous) return 'the sessions are not in strict order of their producers';
    previous = producer.id;
  }
  return undefined;
}

export function assertValidState(state: State, site: Site): void {
  const problem = problemInState(state);
  if (problem) failInvariant(problem, site.at);
}
