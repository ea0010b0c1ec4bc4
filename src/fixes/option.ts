/*
 * Judges a candidate before verification. These steps cover what an analysis of the changed text would not
 * show: the effect on comments, declarations and callers.
 */
import {
  isRefused,
  LOSES_DIRECTIVE,
  NARROWS_TYPE,
  NEEDS_REVIEW,
  OUTDATES_COMMENT,
  SAFE,
  safeIf,
  UNRESOLVED,
  weakest,
  type Applicability,
} from './applicability.ts';
import { meetsConditions, safetyForOtherCode } from './autofixes.ts';
import type { Candidate, FixContext, Proposal } from './candidate.ts';
import { isSafeDeletion } from './deletion-gate.ts';
import type { Change } from './editing/change.ts';
import { losesDirective } from './editing/directives.ts';
import { withCommentsOnOwnLines } from './editing/trailing-comments.ts';
import { withoutUnused } from './editing/unused.ts';
import { outdatesComment } from './preconditions/comments.ts';
import { safetyOfDeadBranch } from './preconditions/dead-branches.ts';
import { mayNarrowType } from './preconditions/narrowing.ts';
import { propagationFrom } from './preconditions/rejection.ts';
import { cleanUpKeepsSyntax } from './verification/kept-syntax.ts';

/** A candidate together with its finding. */
export type Option = Candidate &
  Proposal & {
    readonly fixContext: FixContext;
    readonly applicability: Applicability;
    readonly cleanUp: Change;
  };

export function optionOf(candidate: Candidate, context: FixContext): Option {
  const { finding, sourceCode } = context;
  const { autofix } = candidate;
  const limit = weakest(candidate.applicability ?? SAFE, safeIf(!finding.isGuessed));
  const option = {
    ...candidate,
    resolves: [finding],
    fixContext: context,
    cleanUp: [],
    applicability: limit,
  };
  if (isRefused(limit)) return option;
  // A restart deletes nothing, and gives the callers no new failure of a send.
  if (autofix?.is === 'restart') return { ...option, restarted: [finding] };

  const change = withCommentsOnOwnLines(sourceCode, candidate.change);
  const { cleanUp, leftovers } = withoutUnused(context, change);
  const withCleanUp = [...change, ...cleanUp];
  const applicability = weakest(
    limit,
    outdatesComment(sourceCode, change) ? OUTDATES_COMMENT : SAFE,
    safetyOfChange(context, candidate, withCleanUp),
    losesDirective(sourceCode, withCleanUp) ? LOSES_DIRECTIVE : SAFE,
    mayNarrowType(context, withCleanUp) ? NARROWS_TYPE : SAFE,
    cleanUpKeepsSyntax(context, change, cleanUp) ? SAFE : UNRESOLVED,
    leftovers,
  );
  return { ...option, change, cleanUp, applicability, unretried: losesLiveResend(context) ? [finding] : [] };
}

/** Whether a change may be an autofix. If not, an error that it lets through must have somewhere to go. */
function safetyOfChange(context: FixContext, candidate: Candidate, withCleanUp: Change): Applicability {
  const { autofix, raisesAt } = candidate;
  const deadCode = autofix?.is === 'remove-branch' ? autofix.deadCode : [];
  if (autofix && meetsConditions(context, autofix) && isSafeDeletion(context, withCleanUp, deadCode)) {
    return safetyForOtherCode(context, candidate);
  }
  return weakest(NEEDS_REVIEW, raisesAt ? propagationFrom(context, raisesAt) : SAFE);
}

/** Whether the finding is a resend that may run. One behind a dead test can, if a wrapper adds errors. */
const losesLiveResend = (context: FixContext): boolean =>
  context.finding.kind === 'resend' && (!context.finding.deadTest || safetyOfDeadBranch(context) !== SAFE);
