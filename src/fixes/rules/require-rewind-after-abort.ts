import type { Candidate, FixContext } from '../candidate.js';
import { rethrown } from '../editing/rethrow.js';

/**
 * Rethrows, so that the record is delivered again. Without follow-ups, a rethrow that uncovers another
 * mistake is not suggested.
 */
export const redelivered = (context: FixContext): Candidate<'rethrow'>[] =>
  rethrown(context, context.finding.node).flatMap(({ messageId, ...candidate }) =>
    messageId === 'rethrow' ? [{ ...candidate, messageId, followUps: {} }] : [],
  );
