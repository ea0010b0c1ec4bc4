import { named, type Candidate, type FixContext } from '../candidate.js';
import { branchRemovals, type RemovalIds } from '../repairs/branch-removals.js';
import { withoutDeadRetry } from '../repairs/dead-retry.js';
import { forcedDeadTest } from '../repairs/forced-test.js';
import { withoutRetry } from '../repairs/without-retry.js';

/** Removes a test for abortable errors from the handler of an abort, or a second abort. */
export function abortHandling(context: FixContext): Candidate<RemovalIds | 'abortOnce'>[] {
  if (context.finding.kind === 'abortable-test') return branchRemovals(context, forcedDeadTest(context));
  // The commit still needs the test and the loop.
  if (context.finding.detail === 'abortable') return [];
  const removals = branchRemovals(context, withoutDeadRetry(context));
  return removals.length > 0 ? removals : named('abortOnce', withoutRetry(context));
}
