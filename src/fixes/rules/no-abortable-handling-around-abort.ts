import { named, type Candidate, type FixContext } from '../candidate.js';
import { forcedDeadTest } from '../repairs/forced-test.js';
import { finished } from '../repairs/repair.js';
import { withoutRetry } from '../repairs/without-retry.js';

/** Removes a test for abortable errors from the handler of an abort, or a second abort. */
export const abortHandling = (context: FixContext): Candidate<'removeBranch' | 'abortOnce'>[] =>
  context.finding.kind === 'abortable-test'
    ? named('removeBranch', finished(context, forcedDeadTest(context)))
    : named('abortOnce', withoutRetry(context));
