/*
 * Finds the aborts whose failure always ends the program or replaces the producer. librdkafka refuses to abort after a fatal
 * error, so such a program never continues with an unusable producer.
 */
import { profileOf } from '../../../clients/index.js';
import { has, Status, type ErrorRecord } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import { STOPPED } from '../../engine/second-call.js';
import type { Observer } from '../../kafka/events.js';
import { certainFaults } from '../check.js';

export class FatalAborts implements Observer {
  /** For each abort that has failed, whether every path from its failure has ended the program or replaced the producer. */
  readonly #isFatal = new Map<Site, boolean>();

  #note(errors: readonly ErrorRecord[], hasStopped: boolean): void {
    for (const error of errors) {
      const { table } = error;
      if (table?.operation !== 'abort' || !profileOf(table.client).behaviour.refusesAbortWhenFatal) continue;
      const isOver = hasStopped || has(error, Status.Replaced);
      // A path that continues counts only if it is certain. One behind an undecided test, such as `if (isShuttingDown) return`,
      // may be infeasible.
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

  /**
   * Whether every failure of this abort does one of those, so that a path which gets past it has a usable producer. The answer is
   * final once all entry points have run.
   */
  has(abort: Site | undefined): boolean {
    return abort !== undefined && this.#isFatal.get(abort) === true;
  }
}
