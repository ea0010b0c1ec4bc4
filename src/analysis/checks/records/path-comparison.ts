/*
 * Compares what a program does after a failed transaction with what it does after a commit. A failure is
 * ignored if its path does all that follows a commit, and nothing of its own:
 *
 *   try { await publish(row); } catch (error) { console.error(error); }
 *   await markSent(row);
 *
 * A path that skips `markSent`, gives it a status, or calls `saveForRetry(row)` does not ignore the failure.
 * effects.ts says what is compared.
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { Receipt } from './receipts.ts';
import type { FailureEffect, RecordedEffects } from './recorded-effects.ts';

/** Its answers are final once all entry points have run. */
export class PathComparison {
  private readonly effects: RecordedEffects;

  constructor(effects: RecordedEffects) {
    this.effects = effects;
  }

  /** Whether no path without an error has an effect. Any difference in a receipt's arguments counts. */
  #isOwn(origin: ErrorOrigin, effect: FailureEffect): boolean {
    const { site, key, exactKey, isIncidental, isInNextIteration } = effect;
    if (isIncidental) return false;
    if (isInNextIteration) return !this.effects.isUsual(site);

    const afterCommit = this.effects.afterCommitOf(origin);
    if (afterCommit.has(exactKey)) return false;
    const alike = [...afterCommit.values()].filter((other) => other.key === key);
    if (alike.length > 0) return alike.some(({ receipt }) => receipt);
    // The code that creates a producer runs before the first transaction too.
    const followsCommit = [...afterCommit.values()].some((other) => other.site === site);
    return followsCommit || !this.effects.isUsual(site);
  }

  /** The effects that only the failure of an origin leads to. */
  ownEffectsOf(origin: ErrorOrigin): FailureEffect[] {
    return this.effects
      .afterFailureOf(origin)
      .map(({ effect }) => effect)
      .filter((effect) => this.#isOwn(origin, effect));
  }

  /** Whether some code always runs with the same arguments after the failure as after a commit. */
  isAsAfterCommit(origin: ErrorOrigin, site: Site): boolean {
    const reached = this.effects.afterFailureOf(origin).filter(({ effect }) => effect.site === site);
    const afterCommit = this.effects.afterCommitOf(origin);
    return reached.length > 0 && reached.every(({ effect }) => afterCommit.has(effect.exactKey));
  }

  /**
   * The variants of an origin whose failure is ignored.
   *
   * @param isForProducer - Whether the flags that the failure sets only ask for a new producer.
   */
  ignoredVariantsOf(origin: ErrorOrigin, isForProducer: boolean): bigint {
    const reached = this.effects.afterFailureOf(origin);
    const variantsWhere = (test: (effect: FailureEffect) => boolean): bigint =>
      reached.reduce((all, { effect, mask }) => (test(effect) ? all | mask : all), 0n);

    const heeded = variantsWhere(
      (effect) => this.#isOwn(origin, effect) && !(effect.isFlag && isForProducer),
    );
    let ignored = origin.mask & ~heeded;
    for (const { site, key, isExit } of this.effects.afterCommitOf(origin).values()) {
      if (!isExit) {
        ignored &= variantsWhere(
          (effect) => effect.key === key || (site !== undefined && effect.site === site),
        );
      }
    }
    return ignored;
  }

  /** The receipt after a commit that a call or an exit after the failure repeats. */
  receiptAt(origin: ErrorOrigin, site: Site | undefined): Receipt | undefined {
    const afterCommit = this.effects.afterCommitOf(origin);
    // A response or the end of a job may be for the entry point's other work, and not for the records.
    const hasOtherWork = this.effects.hasOtherWork(origin);
    return this.effects
      .afterFailureOf(origin)
      .filter(({ effect }) => effect.site === site)
      .map(({ effect }) => afterCommit.get(effect.exactKey)?.receipt)
      .find((receipt) => receipt && (receipt.kind === 'call' || !hasOtherWork));
  }
}
