import { profileOf } from '../../clients/index.js';
import { LOSES_RECOVERY, SAFE } from '../applicability.js';
import { limited, named, type Candidate, type FixContext } from '../candidate.js';
import { withoutRetry } from '../repairs/without-retry.js';

/** Removes the retry of a transactional send, so that the first error goes where the last one did. */
export const singleSend = (context: FixContext): Candidate<'sendOnce'>[] =>
  named('sendOnce', limited(withoutRetry(context), waitsForQueue(context) ? LOSES_RECOVERY : SAFE))
    // A helper that other code uses may test for errors that only the send has raised.
    .map((one) => ({ ...one, followUps: { 'dead-test': 'sendOnce' } }));

/** Whether a handler of the send tests for a full queue. Sending again is then right, and the program would no longer recover from one. */
const waitsForQueue = ({ analysis, finding }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(({ sources, property, expected }) =>
    sources
      .flatMap(({ id, client, operation, style }) =>
        id === finding.error && property === 'code' ? profileOf(client).variantsOf(operation, style) : [],
      )
      .some(({ beforeSend, layers }) => beforeSend && layers[0].fields['code'] === expected),
  );
