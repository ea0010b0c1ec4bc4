/*
 * librdkafka refuses the abort of a producer that has had a fatal error. A program that exits or stops whenever its
 * abort fails therefore never goes on with a dead one.
 */
import { profileOf } from '../../clients/index.js';
import type { ErrorRecord } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import { STOPPED } from '../engine/second-call.js';
import type { Observer } from '../kafka/events.js';
import { certainFaults } from './check.js';

export class FatalAborts implements Observer {
  /** For each abort that has failed, whether every path from its failure has ended the program. */
  readonly #isFatal = new Map<Site, boolean>();

  #note(errors: readonly ErrorRecord[], isOver: boolean): void {
    for (const error of errors) {
      const { table } = error;
      if (table?.operation !== 'abort' || !profileOf(table.client).behaviour.refusesAbortWhenFatal) continue;
      // A path with a doubt may not be real, as with the guard of a shutdown that has already begun.
      for (const { site } of isOver ? error.faults : certainFaults(error))
        this.#isFatal.set(site, isOver && this.#isFatal.get(site) !== false);
    }
  }

  readonly exit: Required<Observer>['exit'] = ({ state, kind }) => {
    this.#note(state.errors, kind === 'exit' || (state.marks & STOPPED) !== 0);
  };

  readonly operation: Required<Observer>['operation'] = ({ state, operation }) => {
    if (operation === 'begin') this.#note(state.errors, false);
  };

  /** Whether an error that a path has after this abort has left the producer usable. Final once all entry points have run. */
  has(abort: Site | undefined): boolean {
    return abort !== undefined && this.#isFatal.get(abort) === true;
  }
}
