/*
 * Drops the reports that may be due to missing paths: pruning has given up on a path of the failed call, or
 * an entry point has reached a limit in a file that only calls a transaction (`Limit.isInCaller`).
 *
 * A mistake that one path has shown, such as a resend, still stands. A report that something is missing, such
 * as a recovery or an `await`, does not: it may be in the part that was not executed.
 */
import type { CheckReport } from '../../checks/check.ts';
import type { FindingKind } from '../../checks/finding-kind.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { Ledger } from '../../engine/limits/ledger.ts';

const SHOWN_BY_ONE_PATH: ReadonlySet<FindingKind> = new Set([
  'resend',
  'replay',
  'abort-loop',
  'abort-after-commit',
  'missing-offsets',
  'invalid-call',
  'invalid-producer',
]);

/** Tests whether a site is a failed call whose paths were cut, or is in a caller's entry point that was. */
export function missingPathsTestOf(ledger: Ledger): (site: Site) => boolean {
  const failedCalls = new Set(ledger.sitesOf('unfollowed-failure'));
  const inCallers = ledger.limits.filter(({ isInCaller }) => isInCaller);
  const entries = new Set(inCallers.map(({ site }) => entrySiteOf(site).at));
  return (site) => failedCalls.has(site) || entries.has(entrySiteOf(site).at);
}

export const mayBeDueToCut = (
  { kind, site, call, origin }: CheckReport,
  isCut: (site: Site) => boolean,
): boolean => !SHOWN_BY_ONE_PATH.has(kind) && [site, origin?.site ?? call].some(isCut);
