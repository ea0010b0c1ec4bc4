/*
 * The steps that lead to a finding, each at its real place. They come from the sites of the report, and need
 * no further run.
 */
import type { CheckReport } from '../../checks/check.ts';
import { valueFor } from '../../checks/finding-kind.ts';
import { assumedBranchOf } from '../../checks/error-tests/never-true.ts';
import { isBefore, userSite } from '../../checks/queries/report-sites.ts';
import type { Choice, ErrorOrigin, OperationCall } from '../../domain/errors.ts';
import { encloses, isWithin, type Site } from '../../domain/sites.ts';
import { variantsIn } from '../../domain/variants.ts';
import type { Location } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import type { Operation } from '../../../taxonomy/index.ts';
import type { NamedError, TraceStep } from '../../result.ts';
import { DESCRIPTORS } from './kind-descriptors.ts';

const CAUGHT = 'the error is caught here';

/** One step of a trace. A step without a site is left out in the end. */
type TracePoint = readonly [site: Site | undefined, message: string, role?: 'catch'];

const SUBJECTS: Partial<Record<Operation, string>> = {
  init: 'the initialisation',
  sendOffsets: 'sending the offsets',
};

const subjectOf = ({ method, table: { operation } }: OperationCall): string =>
  SUBJECTS[operation] ?? `the ${method === 'flush' ? method : operation}`;

/**
 * The calls that an error leaves on its way from a place to a handler. Of a long chain, the first and the
 * last.
 */
function callsBetween(site: Site, handler: Site | undefined): TracePoint[] {
  const place = userSite(site);
  const isLeftByError = (call: Site): boolean =>
    !isModelCode(call.at) && !handler?.chain.includes(call) && !encloses(call.at, place.at);
  const calls = place.chain.slice(0, -1).filter(isLeftByError).reverse();
  return calls
    .filter((_, index) => index === 0 || index === calls.length - 1)
    .map((call) => [call, 'the error comes out of this call']);
}

/**
 * The last choice that has made a difference to an error's path. A test makes none if the origin has both of
 * its sides, because the two paths have then been joined again.
 */
function decidingChoice({ choices, call }: ErrorOrigin, error: NamedError | undefined): Choice | undefined {
  const isTaken = ({ mask }: Choice): boolean =>
    !error || !call || variantsIn(call.table, mask).some(({ row }) => row === error.row);
  const areAlternatives = (a: Choice, b: Choice): boolean => {
    if (a === b) return false;
    // The two sides of one test.
    if (a.side !== undefined) return a.site === b.site; // a choice without a side is a `return`
    // Two `return` statements in one call of a classifier.
    return b.side === undefined && a.site.caller === b.site.caller && isTaken(b);
  };
  return choices.findLast(
    (choice) => isTaken(choice) && !choices.some((other) => areAlternatives(choice, other)),
  );
}

/** Where a classifier has supplied its default for the error. That is the line to change. */
function defaultOf({ choices, call, mask }: ErrorOrigin, error: NamedError | undefined): Site | undefined {
  const { fallback } = choices.findLast((choice) => choice.fallback) ?? {};
  const variants = fallback && call ? variantsIn(call.table, fallback.mask & mask) : [];
  return variants.some(({ row }) => row === (error?.row ?? 'unknown')) ? fallback?.site : undefined;
}

/** The step that shows why the error takes its branch. */
function choiceStep(
  origin: ErrorOrigin,
  choice: Choice | undefined,
  error: NamedError | undefined,
): TracePoint {
  const fallback = defaultOf(origin, error);
  if (fallback) return [fallback, 'the error gets this default'];
  const isReturn = choice?.side === undefined;
  return [choice?.site, isReturn ? 'the error is classified here' : 'this test chooses the branch'];
}

function describeFailure({ call }: ErrorOrigin, error: NamedError | undefined): string {
  if (!call) return 'this throws';
  return error ? `${subjectOf(call)} fails with ${error.name}` : `${subjectOf(call)} fails`;
}

const stepsToHandler = (from: Site, handler: Site | undefined): TracePoint[] => [
  ...callsBetween(from, handler),
  [handler, CAUGHT, 'catch'],
];

/**
 * From the failure to the last handler, and to the test that has chosen the branch. That test may be in an
 * earlier handler.
 */
function failureSteps(origin: ErrorOrigin, error: NamedError | undefined): TracePoint[] {
  const { site, handler } = origin;
  const neverTrue = origin.choices.find(({ site: test }) => test === assumedBranchOf(origin));
  const choice = neverTrue ?? decidingChoice(origin, error);
  const isChosenEarlier =
    choice?.handler && handler && choice.handler.at !== handler.at && !isWithin(handler, choice.handler);
  const firstHandler = isChosenEarlier ? choice.handler : handler;

  const steps: TracePoint[] = [[site, describeFailure(origin, error)], ...stepsToHandler(site, firstHandler)];
  if (neverTrue) steps.push([neverTrue.site, 'this test is never true for that error']);
  else steps.push(choiceStep(origin, choice, error));
  if (firstHandler && firstHandler !== handler) steps.push(...stepsToHandler(firstHandler, handler));
  return steps;
}

/** Whether the mistake is something that a handler fails to do. */
const isOmission = ({ kind, detail }: CheckReport): boolean =>
  kind === 'swallowed' ||
  kind === 'missing-rewind' ||
  kind === 'ignored-failure' ||
  detail === 'hidden-failure' ||
  detail === 'hidden-doubt';

/**
 * The steps for an omission. It has no place of its own, so it is added to the last step in the handler:
 * "this test chooses the branch, and the handler keeps the producer".
 */
function withOmission(
  steps: readonly TracePoint[],
  { kind, site, offender }: CheckReport,
  action: string,
): TracePoint[] {
  // `lastCatch` is -1 if no step is a handler.
  const lastCatch = steps.findLastIndex(([, , role]) => role === 'catch');
  const beforeHandler = lastCatch < 0 ? [...steps] : steps.slice(0, lastCatch);
  const inHandler = lastCatch < 0 ? [] : steps.slice(lastCatch + 1).filter(([place]) => place);
  if (kind === 'missing-rewind' && offender) {
    const stepsAroundAbort = isBefore(offender, site) ? beforeHandler : inHandler;
    stepsAroundAbort.push([offender, 'the transaction is aborted']);
  }

  const last = inHandler.pop();
  if (!last) return [...beforeHandler, [site, `this handler ${action}`]];
  const [place, message] = last;
  return [...beforeHandler, [site, CAUGHT], ...inHandler, [place, `${message}, and the handler ${action}`]];
}

function stepsOf(report: CheckReport, error: NamedError | undefined): TracePoint[] {
  const { kind, detail, related, site, offender = site, earlier } = report;
  const action = valueFor(DESCRIPTORS[kind].lastStep, report);
  const origin = earlier ?? report.origin;
  if (action === undefined) return [];
  // Only an abort or a replay after a successful commit has a trace without an error.
  if (!origin && detail !== 'done') return [];

  // The error that the message names belongs to `report.origin`, and not to an earlier failure.
  const named = earlier ? undefined : error;
  const failure = origin ? failureSteps(origin, named) : [];
  if (detail === 'other-operation') return [...failure, [offender, action]];
  if (detail === 'abort') {
    return [...failure, [report.call, 'the abort fails too'], [site, `this handler ${action}`]];
  }
  if (detail === 'bare-abort') return [...failure, [site, action]];
  if (detail === 'unawaited') {
    return [
      ...failure.slice(0, 1),
      [site, 'the promise is returned without `await`'],
      [related, `this handler ${action}`],
    ];
  }
  if (detail === 'early') return [[site, action], ...failure];
  if (kind === 'receipt') {
    const receipt =
      detail === 'passed'
        ? 'this saves the position of a later record'
        : 'this runs as it does after a commit';
    return [...withOmission(failure, report, action), [related, receipt]];
  }
  if (detail === 'late-exit') {
    return [
      ...withOmission(failure, report, action),
      [related, 'this exits only after the handler has returned'],
    ];
  }
  if (isOmission(report)) return withOmission(failure, report, action);
  if (detail === 'after-abort') {
    const abort: TracePoint[] = related === origin?.site ? [] : [[related, 'the transaction is aborted']];
    return [...failure, ...abort, [site, action]];
  }

  return stepsToOffender(report, withAbort(failure, report), action);
}

/** Adds the abort of a reused producer. */
function withAbort(failure: readonly TracePoint[], { abort, origin }: CheckReport): readonly TracePoint[] {
  if (!abort) return failure;
  const step: TracePoint = [
    abort.site,
    abort.hasSucceeded ? 'the abort succeeds' : 'the abort fails with an error of its own',
  ];
  // The error leaves a function, or reaches an outer handler, after the abort of an inner one.
  const isLater = (site: Site): boolean =>
    isWithin(abort.site, site)
      ? abort.site.chain.includes(site) && origin?.site.chain.includes(site) === true
      : isBefore(abort.site, site);
  const later = failure.findIndex(([site], index) => index > 0 && site && isLater(site));
  return failure.toSpliced(later < 0 ? failure.length : later, 0, step);
}

/** The steps for a wrong call, such as a second send, with the loop or the call that leads there. */
function stepsToOffender(
  { detail, related, site, offender = site }: CheckReport,
  failure: readonly TracePoint[],
  action: string,
): TracePoint[] {
  const commit: TracePoint[] = [];
  if (detail === 'done') commit.push([related, 'the commit succeeds']);
  if (detail === 'race') commit.push([related, 'the commit is slow, and may still succeed']);

  const isLoop = isWithin(offender, site) && !offender.chain.includes(site);
  const continuation = isLoop ? 'the loop runs again' : 'the path continues through this call';
  return [...commit, ...failure, [site, continuation], [offender, action]];
}

export function traceOf(report: CheckReport, error: NamedError | undefined): TraceStep[] {
  const steps = stepsOf(report, error);
  const placed = steps.flatMap(([site, message]) => (site ? { at: userSite(site).at, message } : []));
  // Between the first and the last step, one is left out if it has the place of the previous or the last one.
  const isShown = ({ at }: { readonly at: Location }, index: number): boolean =>
    index === 0 || index === placed.length - 1 || (at !== placed[index - 1]?.at && at !== placed.at(-1)?.at);
  return placed.filter(isShown).map(({ at: { file, line, column, start, end }, message }) => ({
    file,
    line,
    column: column + 1,
    length: end - start,
    message,
  }));
}
