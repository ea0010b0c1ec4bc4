/*
 * Checks changes by applying them, analysing the new text and comparing the findings. Several changes can be checked with one analysis.
 */
import { analyse, usesTypes } from '../../analysis/index.js';
import type { Analysis, EntryPoint } from '../../analysis/result.js';
import { oncePer } from '../../cache/memoize.js';
import type { FindingKind } from '../../checks/finding-kind.js';
import type { ClientId } from '../../clients/index.js';
import type { Context, Proposal, Source } from '../candidate.js';
import { isConsistent } from '../editing/change.js';
import { targetOf } from '../target.js';
import { compareFindings } from './compare-findings.js';
import { keeperOfDeadProducer } from './dead-producers.js';
import {
  breakagesOf,
  losesRecovery,
  riskyRedeliveries,
  safetyOfAbort,
  unrecoveredCalls,
} from './recovery.js';
import { relevantText } from './relevant-text.js';
import { hasPrivateParser, reparsed } from './reparsed.js';
import { mayExcuse, scopeOf, wholeFile, type Scope } from './scope.js';
import { addsUnreachableCode, keepsBindings } from './syntax-checks.js';

/** The result of checking a proposal. */
export interface Verdict {
  readonly status:
    /** The findings are gone and none is new. */
    | 'verified'
    /** The findings are gone but something else changed, or the linter's parser cannot be called. */
    | 'unverified'
    /** A finding remains, or the program is broken or recovers from less. */
    | 'rejected';
  /** The kinds of the findings that are newly reported. */
  readonly newKinds: ReadonlySet<FindingKind>;
  /** The offsets of the calls whose errors can still leave a broken producer in use. */
  readonly unrecovered: readonly number[];
  /** The steps that it has taken. Parsing a token counts as one. */
  readonly cost: number;
}

const bare = (status: Verdict['status'], cost = 0): Verdict => ({
  status,
  newKinds: new Set(),
  unrecovered: [],
  cost,
});

/**
 * Applies a proposal and compares the program before and after.
 *
 * @param analysis - The analysis of the linted text.
 */
export function verify(proposal: Proposal, analysis: Analysis, context: Context): Verdict {
  if (!isConsistent(proposal.change)) return bare('rejected');
  const baseline = baselineOf(analysis, context);
  if (!baseline) return withoutAnalysis(proposal);
  const scope = scopeOf(proposal, baseline.analysis);
  const verdict = verifyIn(scope, proposal, baseline, analysis, context);
  if (!mayExcuse(scope, verdict.newKinds)) return verdict;
  const thorough = verifyIn(wholeFile(baseline.analysis), proposal, baseline, analysis, context);
  return { ...thorough, cost: verdict.cost + thorough.cost };
}

/** About how many steps the analysis of a changed text takes. */
export function expectedCost(proposal: Proposal, analysis: Analysis): number {
  const stepsOf = (entryPoints: readonly EntryPoint[]): number =>
    entryPoints.reduce((sum, { steps }) => sum + steps, 1);
  return (
    (analysis.budget.spent * stepsOf(scopeOf(proposal, analysis).entryPoints)) / stepsOf(analysis.entryPoints)
  );
}

/** The verdict where no changed text can be parsed. */
const withoutAnalysis = (proposal: Proposal, cost = 0): Verdict =>
  bare(
    proposal.resolves.every((finding) => safetyOfAbort(finding, []) === 'safe') ? 'unverified' : 'rejected',
    cost,
  );

function verifyIn(
  scope: Scope,
  proposal: Proposal,
  baseline: Baseline,
  analysis: Analysis,
  context: Context,
): Verdict {
  const { sourceCode } = context;
  const { change, resolves, rebinds } = proposal;
  const changed = relevantText(sourceCode, analysis, change, scope.idle);
  const source = reparsed(changed.text, context);
  let cost = (source ?? sourceCode).ast.tokens.length;
  if (!source)
    return canReparse(sourceCode, context) ? bare('rejected', cost) : withoutAnalysis(proposal, cost);
  const capturesName = !rebinds && !keepsBindings(baseline.source, source, changed);
  if (capturesName || addsUnreachableCode(baseline.source, source, changed)) return bare('rejected', cost);
  // Adding one to an offset changes no path, so another analysis would only repeat the first.
  const isArithmetic = resolves.every(({ kind }) => kind === 'raw-offset');
  if (isArithmetic && baseline.analysis === analysis && analysis.complete) return bare('verified', cost);

  const skips = (offset: number): boolean => scope.skipped.has(changed.oldOffset(offset) ?? -1);
  if (baseline.assumedClient) {
    // The rules assume no client, and must accept the change too.
    const linted = analyse(source, context, { skips });
    cost += linted.budget.spent;
    const { isResolved, newKinds } = compareFindings(resolves, analysis, linted, changed);
    if (!isResolved || newKinds.size > 0) return bare('rejected', cost);
  }
  const after = analyse(source, context, { assumedClient: baseline.assumedClient, skips });
  cost += after.budget.spent;
  if (reachesNewLimit(baseline.analysis, after)) return bare('rejected', cost);
  const comparison = compareFindings(resolves, baseline.analysis, after, changed);
  const { isResolved, isWorse, wasSeen, newKinds } = comparison;
  const toOld = (offset: number): number | undefined => changed.oldOffset(offset);
  const was = breakagesOf(scope.entryPoints, (offset) => offset);
  const now = breakagesOf(after.entryPoints, toOld);
  const aborts = resolves.map((finding) => safetyOfAbort(finding, now));
  if (!isResolved || losesRecovery(was, now) || aborts.includes('unsafe')) return bare('rejected', cost);

  const redelivered = riskyRedeliveries(scope.entryPoints, baseline.source, (offset) => offset);
  const risks = riskyRedeliveries(after.entryPoints, source, toOld).filter(
    (risk) => !redelivered.some(({ at, effect }) => at === risk.at && effect === risk.effect),
  );
  const keeper = keeperOfDeadProducer(resolves, after, source);
  if (risks.some(({ effect }) => effect === 'doubled') || keeper === 'file') return bare('rejected', cost);

  const isVerified =
    !isWorse &&
    wasSeen &&
    baseline.analysis.complete &&
    !aborts.includes('up-to-caller') &&
    keeper === undefined &&
    risks.length === 0;
  return {
    status: isVerified ? 'verified' : 'unverified',
    newKinds,
    unrecovered: unrecoveredCalls(now),
    cost,
  };
}

/** Findings that a limit hides are not gone. */
const reachesNewLimit = (before: Analysis, after: Analysis): boolean =>
  !after.complete && (before.complete || after.limits.length > before.limits.length);

interface Baseline {
  readonly source: Source;
  readonly analysis: Analysis;
  readonly assumedClient?: ClientId | undefined;
}

/** The analysis to compare with. Like that of a changed text, it is made without type information, with the same parser and for the same client. */
const baselineOf = oncePer((analysis: Analysis, context: Context): Baseline | undefined => {
  const { sourceCode } = context;
  const isInferred = analysis.sources.some(({ client }) => client === 'kafkajs-like');
  const assumedClient = isInferred ? targetOf(context).client : undefined;
  if (!usesTypes(context) && !hasPrivateParser(context) && !assumedClient)
    return { source: sourceCode, analysis };
  const source = hasPrivateParser(context) ? reparsed(sourceCode.text, context) : sourceCode;
  return source && { source, analysis: analyse(source, context, { assumedClient }), assumedClient };
});

/** Whether the unchanged text can be parsed again. */
const canReparse = oncePer(({ text }: Source, context: Context) => reparsed(text, context) !== undefined);
