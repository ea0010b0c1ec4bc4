import { profileOf } from '../../clients/index.js';
import { LOSES_RECOVERY, SAFE } from '../applicability.js';
import { limited, named, type Candidate, type FixContext } from '../candidate.js';
import { withoutDeadRetry } from '../repairs/dead-retry.js';
import { finished } from '../repairs/repair.js';
import { withoutRetry } from '../repairs/without-retry.js';

/** Removes the retry of a transactional send, so that the first error goes where the last one did. */
const withoutResend = (context: FixContext): Candidate<'sendOnce'>[] =>
  named(
    'sendOnce',
    limited(withoutRetry(context), waitsForQueue(context) || drainsQueue(context) ? LOSES_RECOVERY : SAFE),
  )
    // Without the retry, a test in a shared helper may become dead. That is no reason to withhold this fix.
    .map((one) => ({ ...one, followUps: { 'dead-test': 'sendOnce' } }));

export function singleSend(context: FixContext): Candidate<'sendOnce' | 'removeBranch'>[] {
  // The repairs below remove a second attempt at the call that failed, but a flush may be repeated.
  if (context.finding.detail === 'flush') return [];
  const removals = finished(context, withoutDeadRetry(context));
  return removals.length > 0 ? named('removeBranch', removals) : withoutResend(context);
}

/** Whether a handler of the send tests for a full queue. Sending again is then right, and the program would no longer recover from one. */
const waitsForQueue = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(({ sources, property, expected }) =>
    sources
      .flatMap(({ id, client, operation, style }) =>
        id === finding.error && property === 'code' ? profileOf(client).variantsOf(operation, style) : [],
      )
      .some(({ beforeSend, layers }) => beforeSend && layers[0].fields['code'] === expected),
  );

/** Whether a full queue is among the errors that are retried, and the handler makes room first, as with `await flush()`. */
const drainsQueue = ({ analysis, finding: { handler, call }, sourceCode }: FixContext): boolean =>
  handler !== undefined &&
  sourceCode.getTokens(handler).some(({ value }) => value === 'flush' || value === 'poll') &&
  analysis.retriedErrorsOf(call).some(({ beforeSend }) => beforeSend);
