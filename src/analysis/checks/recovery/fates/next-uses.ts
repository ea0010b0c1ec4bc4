/*
 * Decides whether a program recovers from a failure before it uses the failed producer again. It compares the
 * uses that producer-uses.ts has recorded on all paths from that failure, up to the next iteration or call.
 *
 *   async function publish(record) {
 *     if (isBroken) await replaceProducer();
 *     try { await transact(record); } catch { isBroken = true; }
 *   }
 *
 * - As written, the next call always replaces the producer first. The answer is `yes`.
 * - With `if (built !== wanted)` and `wanted++`, the test cannot be decided. One side reuses the producer and
 *   the other replaces it, so the answer is `may`.
 * - With `if (failures >= 5)` and `failures++`, the calls before that limit get the broken producer. The
 *   answer is `no`, as it is without any test.
 */
import type { ErrorRecord, ErrorOrigin } from '../../../domain/errors.ts';
import { includesBranch, type RecoveryBranch } from '../../../domain/recovery-branches.ts';
import { isSubset } from '../../../domain/variants.ts';
import type { ProducerUse } from './producer-uses.ts';

/** The error variants, as a bit set, of the uses that pass a test. */
export const variantsWhere = (uses: readonly ProducerUse[], test: (use: ProducerUse) => boolean): bigint =>
  uses.reduce((mask, use) => (test(use) ? mask | use.origin.mask : mask), 0n);

const isReuse = ({ kind }: ProducerUse): boolean => kind === 'reuses';

const isRecovery = ({ kind }: ProducerUse): boolean =>
  kind === 'closes' || kind === 'replaces' || kind === 'stops';

/** Whether a path recovers without waiting for a limit such as `failures >= 5`. */
export const isRecoveryInTime = (use: ProducerUse): boolean =>
  isRecovery(use) && !use.branches.some((branch) => branch.kind === 'limit');

/** A path that leaves the loop, as `if (failed.size > 0) break` does, needs no recovery. */
const leavesLoop = ({ kind, time }: ProducerUse): boolean => kind === 'ends' && time === 'next-iteration';

/** Whether a use shows what the next transaction gets. A close in the handler does not show that yet. */
const decidesNextTransaction = (use: ProducerUse): boolean =>
  isReuse(use) || (use.time !== 'at-once' && (isRecovery(use) || use.kind === 'ends'));

/**
 * The uses that decide whether an error is recovered from. If a second call was run after this very error,
 * they are that call's uses. Otherwise they are the uses after any error of the same operation.
 */
function nextUsesOf(error: ErrorRecord, uses: readonly ProducerUse[]): readonly ProducerUse[] {
  const deciding = uses.filter(decidesNextTransaction);
  const inOwnNextCall = deciding.filter((use) => use.error === error && use.time === 'next-call');
  return inOwnNextCall.length > 0 ? inOwnNextCall : deciding;
}

/**
 * The variants that recover on a path which differs from a reuse at this branch: the other side of a test
 * such as `if (built !== wanted)`, or any path through a framework's error handler.
 */
function variantsRecoveredBeside(branch: RecoveryBranch, uses: readonly ProducerUse[]): bigint {
  if (branch.kind === 'limit') return 0n; // `failures >= 5` recovers too late
  const alternative = branch.kind === 'test' ? { ...branch, side: !branch.side } : branch;
  return variantsWhere(
    uses,
    (use) => includesBranch(use.branches, alternative) && (isRecoveryInTime(use) || leavesLoop(use)),
  );
}

/** Whether each variant that gets to a reuse could have taken a branch that recovers instead. */
function isAvoidable(reuse: ProducerUse, origin: ErrorOrigin, uses: readonly ProducerUse[]): boolean {
  const reused = reuse.origin.mask & origin.mask;
  const recovered = reuse.branches.reduce((mask, branch) => mask | variantsRecoveredBeside(branch, uses), 0n);
  return isSubset(reused, recovered);
}

/**
 * The variants that cause a recovery, as with `if (isBroken) await renew()`. A call that creates its own
 * producer anyway has not recovered.
 */
function recoveredVariants(nextUses: readonly ProducerUse[], hasStored: boolean): bigint {
  function isDueToFailure({ kind, time, readsFailureState, branches }: ProducerUse): boolean {
    // A path has branches only behind a test of what the failure wrote, or inside an error handler.
    const mayKnowOfFailure = readsFailureState || hasStored || branches.length > 0;
    // `catch (error) { stream.destroy(error); }` ends a loop over that stream without any test.
    return mayKnowOfFailure || (kind === 'stops' && time === 'next-iteration');
  }
  return variantsWhere(nextUses, (use) => isRecovery(use) && isDueToFailure(use));
}

/**
 * The variants after which the next call does nothing, as with `if (failures > 0) return`. If other paths of
 * that call do use the producer, there are none: a path that ends without it just has nothing to send.
 */
function refusedVariants(nextUses: readonly ProducerUse[], allUses: readonly ProducerUse[]): bigint {
  if (allUses.some((use) => isReuse(use) && use.time === 'next-call')) return 0n;
  return variantsWhere(
    nextUses,
    (use) => use.kind === 'ends' && use.time === 'next-call' && use.readsFailureState,
  );
}

/**
 * Whether the program stops or recovers before it uses the producer again, `may` do so depending on a test or
 * a handler, or does neither as far as it is known.
 *
 * @param uses - The uses on all paths from the operation that has failed.
 * @param hasStored - The failure has written shared state, which the next call may have read.
 */
export function recoversBeforeReuse(
  uses: readonly ProducerUse[],
  error: ErrorRecord,
  origin: ErrorOrigin,
  hasStored: boolean,
): 'yes' | 'may' | 'no' {
  // Only the uses that come next can be a reuse or a recovery. All paths are searched for alternatives.
  const nextUses = nextUsesOf(error, uses);
  const reuses = nextUses.filter(isReuse);
  if (reuses.length > 0) return reuses.every((reuse) => isAvoidable(reuse, origin, uses)) ? 'may' : 'no';
  const safeVariants = recoveredVariants(nextUses, hasStored) | refusedVariants(nextUses, uses);
  return isSubset(origin.mask, safeVariants) ? 'yes' : 'no';
}
