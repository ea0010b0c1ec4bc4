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
import { isBefore } from '../queries/report-sites.ts';
import type { Receipt } from './receipts.ts';
import { beginOf, type FailureEffect, type Reached, type RecordedEffects } from './recorded-effects.ts';

const variantsOf = (reached: readonly Reached[] = []): bigint =>
  reached.reduce((all, { mask }) => all | mask, 0n);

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
    if (effect.failsProcess) return true;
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

    /** Whether an effect that only one of the two paths has shows that the failure is heeded. */
    function counts({ isExit, isFlag, isUnrelated }: FailureEffect): boolean {
      if (!receipt) return !(isFlag && isForProducer);
      // A rethrow does not take back what `finally { await markSent(row); }` has written. But whoever gets
      // the error may still have the source of `finally { await unlink(upload); }`.
      return isExit ? receipt.mayBeOwnWork : !isUnrelated;
    }

    const heeded = reached.filter(({ effect }) => counts(effect) && this.#isOwn(origin, effect));
    let ignored = origin.mask & ~variantsOf(heeded);
    // The next iteration's `sqs.send(receive)` has the key of a skipped `sqs.send(deletion)`.
    const byKey = Map.groupBy(reached, ({ effect }) => (effect.isInNextIteration ? undefined : effect.key));
    const bySite = Map.groupBy(reached, ({ effect }) => effect.site);
    for (const effect of this.effects.afterCommitOf(origin).values()) {
      if (effect.isExit || !counts(effect)) continue;
      // A failure that leaves its loop skips the next row's `await archive(row)`. That undoes no receipt.
      if (receipt && effect.site && isBefore(effect.site, beginOf(origin))) continue;
      ignored &= variantsOf(byKey.get(effect.key)) | variantsOf(effect.site && bySite.get(effect.site));
    }
    return ignored;
  }

  /** The calls after the commit of the failed transaction that look like receipts. */
  allReceiptsOf(origin: ErrorOrigin): Receipt[] {
    return [...this.effects.afterCommitOf(origin).values()].flatMap(({ receipt }) => receipt ?? []);
  }

  /** Those of them that are for the records, and not for the other work of the entry point. */
  receiptsOf(origin: ErrorOrigin): Receipt[] {
    return this.effects.otherWork.receiptsForRecords(this.allReceiptsOf(origin), beginOf(origin));
  }

  /** The receipts among the given ones that a call after the failure repeats, with their sites there. */
  repeatedReceiptsOf(origin: ErrorOrigin, among = this.receiptsOf(origin)): Receipt[] {
    const afterCommit = this.effects.afterCommitOf(origin);
    const receipts = new Set(among);
    return this.effects.afterFailureOf(origin).flatMap(({ effect: { exactKey, site } }) => {
      const receipt = afterCommit.get(exactKey)?.receipt;
      return site && receipt && receipts.has(receipt) ? { ...receipt, site } : [];
    });
  }

  /** Whether a loop exists to publish its elements: the records forward them, or nothing else gets them. */
  isPurposeOfLoop(origin: ErrorOrigin): boolean {
    const { sources, otherWork } = this.effects;
    const begin = beginOf(origin);
    return (
      sources.forwardedBy(begin).length > 0 ||
      otherWork.besides(this.allReceiptsOf(origin), begin).length === 0
    );
  }
}
