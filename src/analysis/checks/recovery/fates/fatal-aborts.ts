/*
 * Finds the aborts whose failure always ends the program. librdkafka refuses to abort after a fatal error, so
 * a program that exits or stops whenever its abort fails never continues with an unusable producer.
 */
import { profileOf } from '../../../../clients/index.js';
import { has, Status, type ErrorRecord } from '../../../domain/errors.js';
import type { Site } from '../../../domain/sites.js';
import type { Coverage } from '../../../engine/limits/coverage.js';
import { STOPPED } from '../../../engine/entry-points/second-call.js';
import type { IrFunction } from '../../../ir/instructions.js';
import type { Observer } from '../../../kafka/events.js';

/** Whether an error is that of an abort which a broken producer would refuse. */
const isRefusableAbort = ({ table }: ErrorRecord): boolean =>
  table?.operation === 'abort' && profileOf(table.client).behaviour.refusesAbortWhenFatal;

export class FatalAborts implements Observer {
  /** For each abort that has failed, whether every path from its failure has ended the program. */
  readonly #isFatal = new Map<Site, boolean>();
  /** The same, where a path may also have replaced the producer. */
  readonly #isRecovered = new Map<Site, boolean>();

  /** The entry point of each abort that has failed. */
  readonly #entryOfAbort = new Map<Site, IrFunction>();

  constructor(private readonly coverage: Coverage) {}

  /** Looks an abort up in one of the first two maps. If pruning dropped all its paths, they may recover. */
  #holds(verdicts: ReadonlyMap<Site, boolean>, abort: Site | undefined): boolean {
    if (!abort) return false;
    const entry = this.#entryOfAbort.get(abort);
    return verdicts.get(abort) ?? (entry !== undefined && this.coverage.hasGap('pruned', entry));
  }

  readonly raised: Required<Observer>['raised'] = (_, error) => {
    if (!isRefusableAbort(error)) return;
    for (const { site } of error.origins) this.#entryOfAbort.set(site, this.coverage.current);
  };

  /** @param endsProgram - The path has exited or stopped. Otherwise it returns, throws or begins again. */
  #note(errors: readonly ErrorRecord[], endsProgram: boolean): void {
    for (const error of errors) {
      if (!isRefusableAbort(error)) continue;
      // An abort's entry in the map stays true only while `holds` is true on every path.
      const record = (verdicts: Map<Site, boolean>, holds: boolean): void => {
        // A path that continues counts only if it is certain. One behind an undecided test, such as
        // `if (isShuttingDown) return`, may be infeasible.
        for (const { site } of error.origins.filter(({ doubt }) => holds || !doubt)) {
          // If the abort was repeated, its last failure decides for the first attempt too.
          const firstAttempt = errors[0]?.abort;
          for (const abort of firstAttempt ? [site, firstAttempt] : [site]) {
            verdicts.set(abort, holds && verdicts.get(abort) !== false);
          }
        }
      };
      record(this.#isFatal, endsProgram);
      record(this.#isRecovered, endsProgram || has(error, Status.Replaced));
    }
  }

  readonly exit: Required<Observer>['exit'] = ({ state, kind }) => {
    this.#note(state.errors, kind === 'exit' || (state.marks & STOPPED) !== 0);
  };

  readonly operation: Required<Observer>['operation'] = ({ state, operation }) => {
    if (operation === 'begin') this.#note(state.errors, false);
  };

  /**
   * Whether every failure of this abort ends the program, so that a path which gets past it has a usable
   * producer. The answer is final once all entry points have run.
   */
  endsProgram(abort: Site | undefined): boolean {
    return this.#holds(this.#isFatal, abort);
  }

  /**
   * Whether every failure of this abort ends the program or replaces the producer. That rules out a reuse,
   * but not a swallowed error.
   */
  preventsReuse(abort: Site | undefined): boolean {
    return this.#holds(this.#isRecovered, abort);
  }
}
