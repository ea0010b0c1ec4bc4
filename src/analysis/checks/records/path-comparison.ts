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
import { isWithin, type Site } from '../../domain/sites.ts';
import type { Receipt } from './receipts.ts';
import { beginOf, type FailureEffect, type RecordedEffects } from './recorded-effects.ts';

/** Its answers are final once all entry points have run. */
export class PathComparison {
  private readonly effects: RecordedEffects;

  constructor(effects: RecordedEffects) {
    this.effects = effects;
  }

  /** Whether no path without an error has an effect. Any difference in a receipt's arguments counts. */
  #isOwn(origin: ErrorOrigin, effect: FailureEffect): boolean {
    const { site, key, exactKey, isIncidental, isInNextIteration, getsRecords } = effect;
    if (isIncidental) return false;
    if (isInNextIteration) return !this.effects.isUsual(site);

    const afterCommit = this.effects.afterCommitOf(origin);
    if (afterCommit.has(exactKey)) return false;
    const alike = [...afterCommit.values()].filter((other) => other.key === key);
    if (alike.length > 0) return alike.some(({ receipt }) => receipt);
    // The code that creates a producer runs before the first transaction too. `if (!isSent) requeue(row)`
    // only seems to run without an error, after pruning has joined two paths.
    const followsCommit = [...afterCommit.values()].some((other) => other.site === site);
    return followsCommit || getsRecords === true || !this.effects.isUsual(site);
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
   * @param receipt - The receipt that follows the failure, if that is known.
   */
  ignoredVariantsOf(origin: ErrorOrigin, isForProducer: boolean, receipt?: Receipt): bigint {
    const reached = this.effects.afterFailureOf(origin);
    const variantsWhere = (test: (effect: FailureEffect) => boolean): bigint =>
      reached.reduce((all, { effect, mask }) => (test(effect) ? all | mask : all), 0n);

    // A rethrow does not take back what `finally { await markSent(row); }` has written. But whoever gets the
    // error may still have the source of `finally { await unlink(upload); }`.
    const isFinal = receipt?.mayBeOwnWork === false;
    const heeded = variantsWhere(
      (effect) =>
        this.#isOwn(origin, effect) && !(effect.isFlag && isForProducer) && !(effect.isExit && isFinal),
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

  /** Whether the entry point does something with the source of the records, besides its receipts. */
  #hasOtherWorkOnSource(origin: ErrorOrigin, only?: 'deliveries'): boolean {
    const afterCommit = [...this.effects.afterCommitOf(origin).values()];
    const isReceipt = (work: Site): boolean =>
      afterCommit.some(({ receipt }) => receipt?.site && isWithin(work, receipt.site));
    return !this.effects.otherWork.onSourcesOf(beginOf(origin), only).every(isReceipt);
  }

  /** Whether a receipt is for the records, and not for the other work of the entry point. */
  #isForRecords(origin: ErrorOrigin, { kind, isForwarded, needsSoleEffect }: Receipt): boolean {
    if (needsSoleEffect && this.effects.otherWork.hasEffectBeside(beginOf(origin))) return false;
    if (kind === 'response' || kind === 'job' || kind === 'callback') {
      return !this.effects.otherWork.existsBeside(beginOf(origin));
    }
    // `publish(row); markSent(row)` outweighs an update of the row, but not `sendMail(row)`.
    return !this.#hasOtherWorkOnSource(origin, isForwarded ? 'deliveries' : undefined);
  }

  /** The receipts that follow the commit of the failed transaction. */
  receiptsOf(origin: ErrorOrigin): Receipt[] {
    return [...this.effects.afterCommitOf(origin).values()]
      .flatMap(({ receipt }) => receipt ?? [])
      .filter((receipt) => this.#isForRecords(origin, receipt));
  }

  /** The receipts after a commit that a call or an exit after the failure repeats, with their sites there. */
  repeatedReceiptsOf(origin: ErrorOrigin): Receipt[] {
    const afterCommit = this.effects.afterCommitOf(origin);
    return this.effects.afterFailureOf(origin).flatMap(({ effect: { exactKey, site } }) => {
      const receipt = afterCommit.get(exactKey)?.receipt;
      return receipt && this.#isForRecords(origin, receipt) ? { ...receipt, site } : [];
    });
  }

  /** Whether a loop exists to publish its elements: the records forward them, or nothing else gets them. */
  isPurposeOfLoop(origin: ErrorOrigin): boolean {
    return (
      this.effects.sources.forwardedBy(beginOf(origin)).length > 0 || !this.#hasOtherWorkOnSource(origin)
    );
  }
}
