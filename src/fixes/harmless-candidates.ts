import type { Candidate, FixContext } from './candidate.js';
import { outdatesComment } from './preconditions/comments.js';
import { canPropagateFrom } from './preconditions/new-exception.js';

/** The candidates of a generator, without those whose harm the analysis of the changed text would not show. */
export const harmlessCandidates = <MessageIds extends string>(
  generate: (context: FixContext) => readonly Candidate<MessageIds>[],
  context: FixContext,
): Candidate<MessageIds>[] =>
  generate(context).filter(
    ({ change, raisesAt }) =>
      !outdatesComment(context.sourceCode, change) && (!raisesAt || canPropagateFrom(context, raisesAt)),
  );
