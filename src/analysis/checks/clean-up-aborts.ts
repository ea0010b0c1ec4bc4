/* Tells the aborts that only clean up: on every path the error is rethrown afterwards, and the producer is given up. */
import { profileOf } from '../../clients/index.js';
import { has, Status, variantsOf, type ErrorRecord } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import type { Exit, Machine } from '../engine/machine.js';
import { timeOuts } from '../kafka/effects.js';
import { surfacedAtExit } from './exits.js';

/** A client whose errors do not say that they are abortable needs the abort after any error of a commit but a time-out. */
function needsAbort(error: ErrorRecord): boolean {
  if (error.table?.operation !== 'commit') return false;
  const { alwaysFalse, ongoingAfterFailedCommit } = profileOf(error.table.client).behaviour;
  return (
    ongoingAfterFailedCommit &&
    alwaysFalse.includes('abortable') &&
    !(variantsOf(error) & timeOuts(error.table))
  );
}

export class CleanUpAborts {
  readonly #verdicts = new Map<Site, boolean>();

  /** Notes what has become of some errors of a path that ends. */
  note(m: Machine, exit: Exit, errors: readonly ErrorRecord[]): void {
    for (const error of errors) {
      if (!error.abort) continue;
      const isRecovered = has(error, Status.Recovered);
      // What the callers then do with the error does not matter for a producer that is gone.
      const isHandled =
        surfacedAtExit(m, exit) & error.bit
          ? isRecovered || needsAbort(error)
          : isRecovered && error.sink !== undefined;
      this.#verdicts.set(error.abort, isHandled && this.#verdicts.get(error.abort) !== false);
    }
  }

  has(abort: Site): boolean {
    return this.#verdicts.get(abort) === true;
  }
}
