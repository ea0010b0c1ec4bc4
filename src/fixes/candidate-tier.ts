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
  Proposal & {
    readonly fixContext: FixContext;
    readonly applicability: Applicability;
    readonly cleanUp: Change;
  };

export function optionOf<Ids extends string>(candidate: Candidate<Ids>, context: FixContext): Option<Ids> {
  const { autofix, applicability: limit = SAFE } = candidate;
  const option = { resolves: [context.finding], ...candidate, fixContext: context, cleanUp: [] };
  if (limit.tier === 'none') return { ...option, applicability: limit };
  const ofGuessedNames = context.finding.isGuessed ? GUESSES_NAMES : SAFE;
  // A restart deletes nothing, and gives the callers no new failure of a send.
  if (autofix?.is === 'restart') {
    return { ...option, applicability: weakest(limit, ofGuessedNames), restarted: [context.finding] };
  }

  const change = withCommentsOnOwnLines(context.sourceCode, candidate.change);
  const { cleanUp, leftovers } = withoutUnused(context, change);
  const withCleanUp = [...change, ...cleanUp];
  const inFile = weakest(
    limit,
    ofGuessedNames,
    outdatesComment(context.sourceCode, change) ? OUTDATES_COMMENT : SAFE,
    isAutofix(context, candidate, withCleanUp) ? SAFE : safetyAsSuggestion(context, candidate),
    context.finding.deadTest || autofix?.is === 'remove-branch' ? safetyOfDeadBranch(context) : SAFE,
    losesDirective(context.sourceCode, withCleanUp) ? LOSES_DIRECTIVE : SAFE,
    mayNarrowType(context, withCleanUp) ? NARROWS_TYPE : SAFE,
    cleanUpKeepsSyntax(context, change, cleanUp) ? SAFE : UNRESOLVED,
    leftovers,
  );
  const forCallers = withCallers(context, candidate, inFile);
  const applicability = withConsumer(context, candidate, forCallers.applicability);
  return { ...option, change, cleanUp, ...forCallers, applicability };
}

function isAutofix(context: FixContext, { autofix }: Candidate<string>, withCleanUp: Change): boolean {
  const deadCode = autofix?.is === 'remove-branch' ? autofix.deadCode : [];
  return (
    autofix !== undefined &&
    meetsConditions(context, autofix) &&
    isSafeDeletion(context, withCleanUp, deadCode)
  );
}

const safetyAsSuggestion = (context: FixContext, { raisesAt }: Candidate<string>): Applicability =>
  raisesAt ? weakest(NEEDS_REVIEW, propagationFrom(context, raisesAt)) : NEEDS_REVIEW;

/** Whether a candidate changes which errors leave its function. */
const altersErrors = ({ finding: { kind } }: FixContext, { autofix, raisesAt }: Candidate<string>): boolean =>
  (hasFixProperty(kind, 'alters-errors') && autofix?.is !== 'remove-branch') ||
  (hasFixProperty(kind, 'may-raise') && raisesAt !== undefined);

/**
 * Lowers the tier if a fix changes which error a consumer's callback throws. kafkajs stops for some errors,
 * and delivers the record again for others. State that the first delivery has left, such as a set of seen
 * ids, can then make the callback skip the record.
 */
function withConsumer(
  context: FixContext,
  candidate: Candidate<string>,
  found: Applicability,
): Applicability {
  const { kind, deadTest, isInConsumer } = context.finding;
  if (!isInConsumer || deadTest) return found; // no error reaches the code behind a dead test

  // Correcting a misspelt name makes a dead branch run, which may throw.
  const correctsName =
    candidate.removesCrash ?? (kind === 'dead-test' && candidate.messageId !== 'removeTest');
  if (!correctsName && !altersErrors(context, candidate)) return found;

  const addsError = kind === 'floating' || correctsName || candidate.raisesAt !== undefined;
  const keepsError = (!addsError && neverReachesConsumer(context)) || changesOnlyDroppedError(context, found);
  return keepsError || found.tier === 'editor' ? found : weakest(found, MAY_REDELIVER);
}

/** Whether each error of the finding's call is caught, or ends the process. */
function neverReachesConsumer({ analysis, finding }: FixContext): boolean {
  const outcomes = outcomesIn(analysis, finding.call);
  return outcomes.length > 0 && outcomes.every(({ isFailure, fate }) => !isFailure || fate === 'exits');
}

/** Whether a fix concerns an abort whose error the function drops, as in `tx.abort().catch(log)`. */
function changesOnlyDroppedError({ finding, sourceCode }: FixContext, { tier }: Applicability): boolean {
  // That is a condition of the autofix that removes a second abort.
  if (finding.kind === 'abort-loop') return tier === 'autofix';
  return finding.kind === 'abort-after-commit' && dropsOwnError(sourceCode, finding.node);
}

/** Lowers the tier for the callers in other files, or leaves them to verification. */
function withCallers(
  context: FixContext,
  candidate: Candidate<string>,
  applicability: Applicability,
): Pick<Option<string>, 'applicability' | 'exposed'> {
  const { recovery, raisesAt } = candidate;
  const needsCheck =
    altersErrors(context, candidate) &&
    applicability.tier !== 'none' &&
    !hasReason(applicability, UNKNOWN_CALLERS);
  const forCallers = needsCheck ? safetyForOtherFiles(context) : SAFE;
  if (forCallers === SAFE) return { applicability };

  // A wider recovery that adds no `throw` gives the callers no new error.
  if (recovery && !raisesAt) {
    // `RECONNECTS` includes the condition of `RUNS_RECOVERY`.
    const forRecovery = hasReason(applicability, RECONNECTS) ? SAFE : RUNS_RECOVERY;
    return { applicability: weakest(applicability, forRecovery) };
  }

  // Verification can judge the callers only for a removed retry that adds no `throw`. That is costly, so it
  // is not done for what is an editor fix anyway.
  return hasFixProperty(context.finding.kind, 'removes-retry') && !raisesAt && applicability.tier !== 'editor'
    ? { applicability, exposed: [context] }
    : { applicability: weakest(applicability, forCallers) };
}
