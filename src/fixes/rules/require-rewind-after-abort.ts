import type { Candidate, FixContext } from '../candidate.js';
import { rethrown } from '../editing/rethrow.js';

/** Rethrows, so that the record is delivered again. Never an autofix: a record that always fails would then stop the consumer. */
export const redelivered = (context: FixContext): Candidate<'rethrow'>[] =>
  rethrown(context, context.finding.node).flatMap(({ change, raisesAt, messageId, data = {} }) =>
    messageId === 'rethrow' ? [{ change, raisesAt, messageId, data }] : [],
  );
