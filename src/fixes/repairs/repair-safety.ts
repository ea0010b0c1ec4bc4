/* The risks of removing a retry or a branch. Each one rules out an autofix, or any fix. */
import { enclosingTry } from '../../support/syntax/enclosing.ts';
import type { TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf, hasThrow } from '../../support/syntax/exits.ts';
import { isLoop, type Handler } from '../../support/syntax/node-kinds.ts';
import { NEEDS_REVIEW, SAFE, STOPS, weakest, type Applicability } from '../applicability.ts';
import type { FixContext } from '../candidate.ts';
import { nodesTouchedBy } from '../editing/affected.ts';
import { isKept, type Change } from '../editing/change.ts';
import { enclosingStatement, siblingsAfter } from '../editing/statements.ts';
import { orphansComment } from '../preconditions/comments.ts';
import { awaitsUnknownCode } from '../preconditions/failures.ts';
import { announcesRetry, isProse } from '../preconditions/prose.ts';
import { outcomesIn } from '../verification/recovery.ts';
import { safetyOfEntering } from './attempt-count.ts';

/** Judges removing a loop but keeping its body, which then runs even where the loop ran zero times. */
export function safetyOfRemovedLoops(context: FixContext, change: Change): Applicability {
  const { sourceCode } = context;
  const loops = nodesTouchedBy(sourceCode, change)
    .filter(isLoop)
    .filter(
      (loop) =>
        !isKept(loop, change) && sourceCode.getTokens(loop.body).some((token) => isKept(token, change)),
    );
  return weakest(...loops.map((loop) => safetyOfEntering(context, loop, change)));
}

/**
 * Whether a string or a comment in or beside a removed retry, or in the handler around it, still speaks of
 * it. No change rewords the user's text.
 */
function leavesRetryProse({ sourceCode, finding: { node, handler } }: FixContext, change: Change): boolean {
  const statements = [node, handler?.parent ?? node].flatMap((part) => enclosingStatement(part) ?? []);
  const outer = statements.flatMap((statement) => enclosingTry(statement)?.handler ?? []);
  // The statement that gives up after a loop, such as `throw new Error('out of retries')`.
  const endings = isLoop(node)
    ? siblingsAfter(node)
        .slice(0, 1)
        .filter((statement) => exitsOf([statement]).length > 0)
    : [];
  return [...statements, ...endings, ...outer]
    .flatMap((code) => [
      ...sourceCode.getCommentsBefore(code),
      ...sourceCode.getTokens(code, { includeComments: true }),
    ])
    .some((token) => isProse(token) && isKept(token, change) && announcesRetry(token.value));
}

/** Whether a change leaves a comment or a log line behind that may no longer be true. */
export const outdatesProse = (context: FixContext, change: Change, removesRetry: boolean): boolean =>
  (removesRetry && leavesRetryProse(context, change)) || orphansComment(context.sourceCode, change);

/** The attempt may also await other work, such as a database call, which would lose its retry too. */
export function safetyOfSingleAttempt(context: FixContext, attempt: TSESTree.Node): Applicability {
  if (!awaitsUnknownCode(context, attempt)) return SAFE;
  const outcomes = outcomesIn(context.analysis, context.finding.call);
  return outcomes.some(({ fate }) => fate === 'exits') ? STOPS : NEEDS_REVIEW;
}

/** Whether a handler has a `throw`. If not, a repair that adds one lets errors escape for the first time. */
export const canThrow = ({ body }: Handler): boolean => hasThrow([body]);
