/*
 * Gives a candidate the tier that its change allows, before verification. These steps judge what an analysis
 * of the changed text would not show: the effect on comments, declarations and callers.
 */
import {
  GUESSES_NAMES,
  hasReason,
  LOSES_DIRECTIVE,
  MAY_REDELIVER,
  NARROWS_TYPE,
  NEEDS_REVIEW,
  OUTDATES_COMMENT,
  RECONNECTS,
  RUNS_RECOVERY,
  SAFE,
  UNKNOWN_CALLERS,
  UNRESOLVED,
  weakest,
  type Applicability,
} from './applicability.js';
import { meetsConditions } from './autofixes.js';
import type { Candidate, FixContext, Proposal } from './candidate.js';
import { isSafeDeletion } from './deletion-gate.js';
import type { Change } from './editing/change.js';
import { losesDirective } from './editing/directives.js';
import { withCommentsOnOwnLines } from './editing/trailing-comments.js';
import { withoutUnused } from './editing/unused.js';
import { hasFixProperty } from './fix-properties.js';
import { outdatesComment } from './preconditions/comments.js';
import { safetyOfDeadBranch } from './preconditions/dead-branches.js';
import { dropsOwnError } from './preconditions/handlers.js';
import { mayNarrowType } from './preconditions/narrowing.js';
import { safetyForOtherFiles } from './preconditions/possible-callers.js';
import { propagationFrom } from './preconditions/rejection.js';
import { cleanUpKeepsSyntax } from './verification/kept-syntax.js';
import { outcomesIn } from './verification/recovery.js';

/** A candidate together with its finding. */
export type Option<MessageIds extends string> = Candidate<MessageIds> &
  Proposal & { readonly of: FixContext; readonly applicability: Applicability; readonly cleanUp: Change };

export function optionOf<Ids extends string>(candidate: Candidate<Ids>, of: FixContext): Option<Ids> {
  const { autofix, applicability: own = SAFE } = candidate;
  const option = { resolves: [of.finding], ...candidate, of, cleanUp: [] };
  if (own.tier === 'none') return { ...option, applicability: own };
  const guess = of.finding.isGuessed ? GUESSES_NAMES : SAFE;
  // A restart deletes nothing, and gives the callers no new failure of a send.
  if (autofix?.is === 'restart') {
    return { ...option, applicability: weakest(own, guess), restarted: [of.finding] };
  }

  const change = withCommentsOnOwnLines(of.sourceCode, candidate.change);
  const { cleanUp, leftovers } = withoutUnused(of, change);
  const whole = [...change, ...cleanUp];
  const inFile = weakest(
    own,
    guess,
    outdatesComment(of.sourceCode, change) ? OUTDATES_COMMENT : SAFE,
    isAutofix(of, candidate, whole) ? SAFE : safetyAsSuggestion(of, candidate),
    of.finding.deadTest || autofix?.is === 'remove-branch' ? safetyOfDeadBranch(of) : SAFE,
    losesDirective(of.sourceCode, whole) ? LOSES_DIRECTIVE : SAFE,
    mayNarrowType(of, whole) ? NARROWS_TYPE : SAFE,
    cleanUpKeepsSyntax(of, change, cleanUp) ? SAFE : UNRESOLVED,
    leftovers,
  );
  const forCallers = withCallers(of, candidate, inFile);
  const applicability = withConsumer(of, candidate, forCallers.applicability);
  return { ...option, change, cleanUp, ...forCallers, applicability };
}

function isAutofix(of: FixContext, { autofix }: Candidate<string>, whole: Change): boolean {
  const deadCode = autofix?.is === 'remove-branch' ? autofix.deadCode : [];
  return autofix !== undefined && meetsConditions(of, autofix) && isSafeDeletion(of, whole, deadCode);
}

const safetyAsSuggestion = (of: FixContext, { raisesAt }: Candidate<string>): Applicability =>
  raisesAt ? weakest(NEEDS_REVIEW, propagationFrom(of, raisesAt)) : NEEDS_REVIEW;

/** Whether a candidate changes which errors leave its function. */
const altersErrors = ({ finding: { kind } }: FixContext, { autofix, raisesAt }: Candidate<string>): boolean =>
  (hasFixProperty(kind, 'alters-errors') && autofix?.is !== 'remove-branch') ||
  (hasFixProperty(kind, 'may-raise') && raisesAt !== undefined);

/**
 * A kafkajs consumer stops after one error of its handler, and delivers the record again after another. State
 * that the first delivery has left, such as a set of seen ids, can then make it skip the record.
 */
function withConsumer(of: FixContext, candidate: Candidate<string>, found: Applicability): Applicability {
  const { kind, node, call, deadTest, isInConsumer } = of.finding;
  const correctsName =
    candidate.removesCrash ?? (kind === 'dead-test' && candidate.messageId !== 'removeTest');
  if (!isInConsumer || deadTest || !(correctsName || altersErrors(of, candidate))) return found;
  const outcomes =
    kind === 'floating' || correctsName || candidate.raisesAt ? [] : outcomesIn(of.analysis, call);
  const keepsError =
    (kind === 'abort-loop' && found.tier === 'autofix') ||
    (kind === 'abort-after-commit' && dropsOwnError(of.sourceCode, node)) ||
    (outcomes.length > 0 && outcomes.every(({ isFailure, fate }) => !isFailure || fate === 'exits'));
  return keepsError || found.tier === 'editor' ? found : weakest(found, MAY_REDELIVER);
}

/** Lowers the tier for the callers in other files, or leaves them to verification. */
function withCallers(
  of: FixContext,
  candidate: Candidate<string>,
  applicability: Applicability,
): Pick<Option<string>, 'applicability' | 'exposed'> {
  const { recovery, raisesAt } = candidate;
  const needsCheck =
    altersErrors(of, candidate) &&
    applicability.tier !== 'none' &&
    !hasReason(applicability, UNKNOWN_CALLERS);
  const forCallers = needsCheck ? safetyForOtherFiles(of) : SAFE;
  if (forCallers === SAFE) return { applicability };
  // A wider recovery that adds no `throw` gives the callers no new error.
  if (recovery && !raisesAt) {
    return {
      applicability: weakest(applicability, hasReason(applicability, RECONNECTS) ? SAFE : RUNS_RECOVERY),
    };
  }
  // Analysing the callers is costly, so it is not done for what is an editor fix anyway.
  return hasFixProperty(of.finding.kind, 'removes-retry') && !raisesAt && applicability.tier !== 'editor'
    ? { applicability, exposed: [of] }
    : { applicability: weakest(applicability, forCallers) };
}
