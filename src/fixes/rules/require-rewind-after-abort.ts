import { NEEDS_REVIEW } from '../applicability.js';
import { limited, type Candidate, type FixContext } from '../candidate.js';
import { rethrown } from '../editing/rethrow.js';

/** Rethrows, so that the record is delivered again. Never an autofix: a record that always fails would then stop the consumer. */
export const redelivered = (context: FixContext): Candidate<'rethrow'>[] =>
  limited(rethrown(context, context.finding.node), NEEDS_REVIEW).flatMap(({ messageId, ...one }) =>
    messageId === 'rethrow' ? [{ ...one, messageId, followUps: {} }] : [],
  );
