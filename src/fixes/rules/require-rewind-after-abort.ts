import type { Candidate, FixContext } from '../candidate.ts';
import { rethrown } from '../editing/rethrow.ts';

/** Rethrows, so that the record is delivered again. */
export const redelivered = (context: FixContext): Candidate<'rethrow'>[] =>
  rethrown(context, context.finding.node).flatMap(({ messageId, ...candidate }) =>
    messageId === 'rethrow' ? [{ ...candidate, messageId }] : [],
  );
