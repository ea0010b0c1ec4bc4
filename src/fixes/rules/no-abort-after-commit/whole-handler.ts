/*
 * One fix for a handler with two mistakes: it aborts after a commit, and swallows the error. Both reports
 * offer it.
 */
import { ASSUMES_ABORT } from '../../applicability.js';
import { limited, type Candidate, type FixContext } from '../../candidate.js';
import { rethrown } from '../../editing/rethrow.js';
import { statementsAfterAbort } from '../../preconditions/after-abort.js';
import { mentionsRollback } from '../../preconditions/prose.js';
import { abortOnlyIf, handlerOf } from './conditional-abort.js';
import { skippableAbortOf } from './skippable-abort.js';

export type WholeHandlerIds = 'checkActiveAndRethrow' | 'resumeAndRethrow';

/** Aborts only before the commit, and passes the error on. */
export function wholeHandler(context: FixContext): Candidate<WholeHandlerIds>[] {
  const { finding, reported, sourceCode } = context;
  const handler = finding.kind === 'swallowed' ? finding.node : handlerOf(finding);
  const swallowed = reported.find(({ kind, node }) => kind === 'swallowed' && node === handler);
  const abortAfterCommit =
    swallowed &&
    reported.find((other) => other.kind === 'abort-after-commit' && handlerOf(other) === handler);
  const abort = abortAfterCommit && skippableAbortOf({ ...context, finding: abortAfterCommit });
  if (!abort || (finding !== abortAfterCommit && finding !== swallowed)) return [];

  const { test, resumes } = abort.condition;
  // If the abort throws, a later `log('rolled back')` never follows a commit. With the fix, it would.
  const assumesAbort = abort.mayThrow && mentionsRollback(sourceCode, statementsAfterAbort(abort.statement));
  return limited(rethrown(context, swallowed.node), assumesAbort ? ASSUMES_ABORT : abort.applicability).map(
    (rethrow) => ({
      ...rethrow,
      change: abortOnlyIf(sourceCode, abort, rethrow.change),
      resolves: [swallowed, abortAfterCommit],
      followUps: {},
      messageId: resumes ? 'resumeAndRethrow' : 'checkActiveAndRethrow',
      data: { ...rethrow.data, test },
    }),
  );
}
