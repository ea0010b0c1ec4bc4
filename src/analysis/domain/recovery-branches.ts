/*
 * The places since a failure at which a path could have gone another way, on which the producer may be
 * recovered. They keep no states apart, and one is dropped where its sides meet again.
 * `checks/queries/fates/next-uses.ts` compares the paths through them.
 */
import type { Site } from './sites.js';

export interface RecoveryBranch {
  /**
   * - `test`: an undecided test of something that the failure wrote, as in `if (built !== wanted)`.
   * - `limit`: the side of such a test on which a count has reached a fixed limit, as in
   *   `if (failures >= 5)`.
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
