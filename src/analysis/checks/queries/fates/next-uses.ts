/*
 * Compares what the paths from one failure do with its producer. One path that reuses the producer proves
 * nothing if it has passed a test of what the failure wrote, and the other side of that test recovers:
 *
 *   if (built !== wanted) await renew();
 *   try { await transact(record); } catch { wanted++; }
 *
 * A recovery behind a limit, as in `if (failures >= 5)`, is no excuse, because the calls before that limit
 * get the broken producer.
 */
import type { ErrorRecord, ErrorOrigin } from '../../../domain/errors.js';
import { includesBranch, type RecoveryBranch } from '../../../domain/recovery-branches.js';
import { isSubset } from '../../../domain/variants.js';
import type { Use } from './producer-uses.js';

/** The variants of the uses that pass a test. */
export const variantsWhere = (uses: readonly Use[], test: (use: Use) => boolean): bigint =>
  uses.reduce((mask, use) => (test(use) ? mask | use.origin.mask : mask), 0n);

const isReuse = ({ kind }: Use): boolean => kind === 'reuses';

const isRecovery = ({ kind }: Use): boolean => kind === 'closes' || kind === 'replaces' || kind === 'stops';

/** Whether a path recovers without waiting for a limit. */
export const isRecoveryInTime = (use: Use): boolean =>
  isRecovery(use) && !use.branches.some((branch) => branch.kind === 'limit');

/** The variants that are recovered from on the other paths through a branch. */
function recoveredBeside(branch: RecoveryBranch, uses: readonly Use[]): bigint {
  if (branch.kind === 'limit') {
    return 0n;
  }
  const other = branch.kind === 'test' ? { ...branch, side: !branch.side } : branch;
  const beside = uses.filter(({ branches }) => includesBranch(branches, other));
  // A side that leaves the loop, as `if (failed.size > 0) break` does, needs no recovery.
  return variantsWhere(
    beside,
    (use) => isRecoveryInTime(use) || (use.kind === 'ends' && use.time === 'next-iteration'),
  );
}

/**
 * Whether each variant of an error origin that gets to a reuse could have taken a branch that recovers
 * instead.
 */
function isSilenced(reuse: Use, origin: ErrorOrigin, uses: readonly Use[]): boolean {
  const reused = reuse.origin.mask & origin.mask;
  const recovered = reuse.branches.reduce((mask, branch) => mask | recoveredBeside(branch, uses), 0n);
  return isSubset(reused, recovered);
}

/**
 * Whether the program stops or recovers before it uses the producer again, `may` do so depending on a test or
 * a handler, or does neither as far as it is known.
 *
 * @param hasStored - The failure has written shared state, which the next call may have read.
 */
export function recoversBeforeReuse(
  uses: readonly Use[],
  error: ErrorRecord,
  origin: ErrorOrigin,
  hasStored: boolean,
): 'yes' | 'may' | 'no' {
  const afterHandler = uses.filter(
    (use) => isReuse(use) || (use.time !== 'at-once' && (isRecovery(use) || use.kind === 'ends')),
  );
  const inOwnNextCall = afterHandler.filter((use) => use.error === error && use.time === 'next-call');
  const next = inOwnNextCall.length > 0 ? inOwnNextCall : afterHandler;
  const certainReuses = next.filter((use) => isReuse(use) && (use.error === error || !use.origin.doubt));
  if (certainReuses.length > 0) {
    return certainReuses.every((reuse) => isSilenced(reuse, origin, uses)) ? 'may' : 'no';
  }
  // A call that creates its own producer anyway has not recovered: the failure must be the cause.
  const isDueToFailure = ({ kind, time, readsFailureState, branches }: Use): boolean =>
    readsFailureState || hasStored || branches.length > 0 || (kind === 'stops' && time === 'next-iteration');
  const recovered = variantsWhere(next, (use) => isRecovery(use) && isDueToFailure(use));
  // `if (failures > 0) return` refuses the next call. But if other paths of that call do use the producer,
  // one that ends without it just has nothing to send.
  const isUsedInNextCall = afterHandler.some((use) => isReuse(use) && use.time === 'next-call');
  const refused = isUsedInNextCall
    ? 0n
    : variantsWhere(next, (use) => use.kind === 'ends' && use.time === 'next-call' && use.readsFailureState);
  return isSubset(origin.mask, recovered | refused) ? 'yes' : 'no';
}
