/*
 * Finds the aborts whose failure always ends the program. librdkafka refuses to abort after a fatal error, so
 * a program that exits or stops whenever its abort fails never continues with an unusable producer, and
 * fates.ts does not count this one as kept:
 *
 *   catch (error) { console.warn(error); await producer.abort().catch(() => process.exit(1)); }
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

/** Its answers are final once all entry points have run. */
export class FatalAborts implements Observer {
  /** For each abort that has failed, whether every path from its failure has ended the program. */
  readonly #isFatal = new Map<Site, boolean>();
  /** The same, where a path may also have replaced the producer. */
  readonly #isRecovered = new Map<Site, boolean>();
  /** The entry point of each abort that has failed. */
  readonly #entryOfAbort = new Map<Site, IrFunction>();

  constructor(private readonly coverage: Coverage) {}

  /** An abort's entry in either map. If pruning has dropped all paths from its failure, they may recover. */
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
    // If the abort was repeated, its last failure decides for the first attempt too. That attempt is recorded
    // on the path's first error, which it has followed.
    const firstAttempt = errors[0]?.abort;
    for (const error of errors.filter(isRefusableAbort)) {
      for (const { site, doubt } of error.origins) {
        const aborts = firstAttempt ? [site, firstAttempt] : [site];
        const record = (verdicts: Map<Site, boolean>, holds: boolean): void => {
          // Ignore a path that goes on behind an undecided test: `if (isStopping) return; process.exit(1);`
          if (!holds && doubt) return;
          for (const abort of aborts) verdicts.set(abort, holds && verdicts.get(abort) !== false);
        };
        record(this.#isFatal, endsProgram);
        record(this.#isRecovered, endsProgram || has(error, Status.Replaced));
      }
    }
  }

  readonly exit: Required<Observer>['exit'] = ({ state, kind }) => {
    this.#note(state.errors, kind === 'exit' || (state.marks & STOPPED) !== 0);
  };

  readonly operation: Required<Observer>['operation'] = ({ state, operation }) => {
    if (operation === 'begin') this.#note(state.errors, false);
  };

  /** Whether every failure of this abort ends the program, so that a path past it has a usable producer. */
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
