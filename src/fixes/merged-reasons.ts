/* Merges the reasons of a fix that say the same, so that its description has each condition once. */
import {
  BRANCH_MAY_RUN,
  ENDS_TRANSACTION,
  FIRST_ERROR_FAILS,
  FOLLOWS_COMMIT,
  hasReason,
  IN_DOUBT,
  KEPT_PRODUCER,
  MAY_DROP_RECORDS,
  MAY_GO_UNREPORTED,
  MAY_REDELIVER,
  MAY_RESUME,
  OTHER_FILES_CALL,
  RECONNECTS,
  RECOVERS_ELSEWHERE,
  RUNS_RECOVERY,
  STAYS_UP,
  STILL_CONSUMING,
  STILL_OPEN,
  TIMEOUT_FAILS,
  UNKNOWN_CALLERS,
  type Applicability,
  type FixReason,
} from './applicability.js';

/** Each reason, with those that it includes or corrects. */
export const SUPERSEDED: ReadonlyMap<Applicability, readonly Applicability[]> = new Map([
  [ENDS_TRANSACTION, [MAY_DROP_RECORDS, STILL_OPEN]],
  [FOLLOWS_COMMIT, [IN_DOUBT]],
  [MAY_GO_UNREPORTED, [MAY_DROP_RECORDS, TIMEOUT_FAILS, FIRST_ERROR_FAILS]],
  [MAY_REDELIVER, [KEPT_PRODUCER, STILL_CONSUMING]],
  [MAY_RESUME, [BRANCH_MAY_RUN]],
  [RECONNECTS, [RUNS_RECOVERY]],
  [STAYS_UP, [KEPT_PRODUCER, RECOVERS_ELSEWHERE]],
  [UNKNOWN_CALLERS, [OTHER_FILES_CALL]],
]);

/** The reasons of a fix, without those that another of its reasons supersedes. */
export function mergedReasonsOf(applicability: Applicability): FixReason[] {
  const superseded = [...SUPERSEDED]
    .filter(([reason]) => hasReason(applicability, reason))
    .flatMap(([, others]) => others)
    .flatMap(({ reasons }) => reasons);
  return applicability.reasons.filter((reason) => !superseded.includes(reason));
}
