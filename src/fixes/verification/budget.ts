/* Verifies options while their file has steps left for that, and caches the results. */
import type { Analysis } from '../../analysis/result.ts';
import { CHECKS_INVARIANTS } from '../../support/invariant.ts';
import { sideTable } from '../../support/side-table.ts';
import { failureOf, isRefused, SAFE, type Applicability } from '../applicability.ts';
import type { Context, Proposal } from '../candidate.ts';
import type { Option } from '../option.ts';
import { verificationWithoutAnalysis, expectedCost, verify, type Verification } from './verify.ts';

/**
 * How many steps all rules together may spend on verifying suggestions in one file, besides parsing it
 * `FREE_PARSES` times. Later findings get suggestions once the earlier ones are fixed.
 */
const MAX_SUGGESTION_STEPS = 30_000;
/** The same limit for the fixes of the three main mistakes. */
const MAX_REPAIR_STEPS = 100_000;
const FREE_PARSES = 3;

/** The steps that verification has used in a file, and its cached results. */
interface FileState {
  steps: number;
  suggestionSteps: number;
  readonly verifications: Map<string, Verification>;
}

const stateOf = sideTable<Analysis, FileState>(() => ({
  steps: 0,
  suggestionSteps: 0,
  verifications: new Map(),
}));

export const isSafe = (checked: Option | Verification): boolean => checked.applicability === SAFE;

/** A text that is equal for proposals that make the same change for the same findings. */
const identityOf = ({ change, resolves, recovery }: Proposal): string =>
  JSON.stringify([change, recovery, resolves.map(({ kind, node }) => [kind, node.range])]);

/**
 * Runs `build`, or `onFailure` if that throws, so that the report is still made, without a fix. In the
 * project's tests the exception is rethrown.
 */
export function catchingFailure<Result>(
  build: () => Result,
  onFailure: (reason: Applicability) => Result,
): Result {
  try {
    return build();
  } catch (error) {
    if (CHECKS_INVARIANTS) throw error;
    return onFailure(failureOf(error));
  }
}

/** Verifies some options together. Undefined if the file has too few steps left. */
export function verificationOf(
  batch: readonly Option[],
  analysis: Analysis,
  context: Context,
): Verification | undefined {
  const state = stateOf(analysis);
  const proposal = {
    change: batch.flatMap(({ change }) => change),
    resolves: batch.flatMap(({ resolves }) => resolves),
    unretried: batch.flatMap(({ unretried = [] }) => unretried),
    restarted: batch.flatMap(({ restarted = [] }) => restarted),
    recovery: batch.find(({ recovery }) => recovery)?.recovery,
    rebinds: batch.every(({ rebinds }) => rebinds),
  };
  const known = state.verifications.get(identityOf(proposal));
  if (known) return known;

  // Autofixes may use all that is left of the file's budget. Suggestions also have a limit of their own.
  const isSuggested = !batch.every(isSafe);
  const steps = batch.every(({ isRepair }) => isRepair) ? MAX_REPAIR_STEPS : MAX_SUGGESTION_STEPS;
  const limit = steps + FREE_PARSES * context.sourceCode.ast.tokens.length;
  const allowed = isSuggested ? limit - state.suggestionSteps : Infinity;
  const left = Math.min(allowed, analysis.budget.left - state.steps);
  if (left <= 0 || expectedCost(proposal, analysis, context.sourceCode) > left) return undefined;

  const verification = catchingFailure(
    () => verify(proposal, analysis, context),
    verificationWithoutAnalysis,
  );
  state.steps += verification.cost;
  if (isSuggested) state.suggestionSteps += verification.cost;

  // If suggestions pass together, the result counts for each. A failure does not tell which one caused it.
  const holdsForEach =
    isSuggested && !isRefused(verification.applicability) && verification.newKinds.size === 0;
  // An objection may concern only one of them, and must not lower the tier of another.
  const verified = holdsForEach ? batch.filter(({ autofix }) => !autofix || isSafe(verification)) : [];
  for (const part of [proposal, ...verified]) state.verifications.set(identityOf(part), verification);
  return verification;
}
