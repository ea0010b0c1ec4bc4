/*
 * The branches that a path has taken since a failure, and whose other side may recover the producer:
 *
 *   if (built !== wanted) await replaceProducer();    // undecided, after a handler has run `wanted++`
 *
 * If the path that skips this call reuses the broken producer, checks/recovery/fates/next-uses.ts looks for a
 * recovery on the other side. Branches never prevent a join, which keeps only those that both paths took.
 */
import type { Site } from './sites.ts';

export interface RecoveryBranch {
  /**
   * - `test`: an undecided test of something that the failure wrote, as in `if (built !== wanted)`.
   * - `limit`: the side of such a test on which a count has reached a fixed limit, as in
   *   `if (failures >= 5)`. A recovery there comes too late: earlier calls get the broken producer.
   * - `handler`: a framework's error handler or a listener. Any path through it that recovers is enough.
   */
  readonly kind: 'test' | 'limit' | 'handler';
  readonly site: Site;
  /** The side of a test that the path took. */
  readonly side?: boolean;
}

export const NO_BRANCHES: readonly RecoveryBranch[] = [];

export const includesBranch = (
  branches: readonly RecoveryBranch[],
  { site, side }: RecoveryBranch,
): boolean => branches.some((branch) => branch.site === site && branch.side === side);

export const withBranch = (
  branches: readonly RecoveryBranch[],
  branch: RecoveryBranch,
): readonly RecoveryBranch[] => (includesBranch(branches, branch) ? branches : [...branches, branch]);

/** The branches that two joined paths have in common. Returns `first` itself if `second` has all of them. */
export function commonBranches(
  first: readonly RecoveryBranch[],
  second: readonly RecoveryBranch[],
): readonly RecoveryBranch[] {
  if (first === second || first.length === 0) {
    return first;
  }
  const common = first.filter((branch) => includesBranch(second, branch));
  return common.length === first.length ? first : common;
}
