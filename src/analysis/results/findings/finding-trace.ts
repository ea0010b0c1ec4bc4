/*
 * The steps that lead to a finding, each at its real place. They come from the sites of the report, and need
 * no further run.
 */
import type { CheckReport } from '../../checks/check.js';
import { valueFor } from '../../checks/finding-kind.js';
import { assumedBranchOf } from '../../checks/queries/never-true.js';
import { isBefore, userSite } from '../../checks/queries/places.js';
import type { Choice, ErrorOrigin, OperationCall } from '../../domain/errors.js';
import { contains, isWithin, type Site } from '../../domain/sites.js';
import { variantsIn } from '../../domain/variants.js';
import type { Location } from '../../ir/instructions.js';
import { isModelCode } from '../../project/project.js';
import type { Operation } from '../../../taxonomy/index.js';
import type { NamedError, TraceStep } from '../../result.js';
import { DESCRIPTORS } from './kind-descriptors.js';

const CAUGHT = 'the error is caught here';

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
  const calls = userSite(site)
    .chain.slice(0, -1)
    .filter(
      (call) =>
        !isModelCode(call.at) && !handler?.chain.includes(call) && !contains(call.at, userSite(site).at),
    )
    .reverse();
  return calls
    .filter((_, index) => index === 0 || index === calls.length - 1)
    .map((call) => [call, 'the error comes out of this call']);
}

/**
 * The last choice that an error has made, of those that matter. A test does not if its other side leads to
 * the same place.
 */
function decidingChoice({ choices, call }: ErrorOrigin, error: NamedError | undefined): Choice | undefined {
  const isTaken = ({ mask }: Choice): boolean =>
    !error || !call || variantsIn(call.table, mask).some(({ row }) => row === error.row);
  const areAlternatives = (a: Choice, b: Choice): boolean =>
    a !== b &&
    (a.side === undefined
      ? b.side === undefined && a.site.caller === b.site.caller && isTaken(b)
      : a.site === b.site);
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

/**
 * From the failure to the last handler, and to the test that has chosen the branch. That test may be in an
 * earlier handler.
 */
function failureSteps(origin: ErrorOrigin, error: NamedError | undefined): TracePoint[] {
  const { site, call, handler } = origin;
  const neverTrue = origin.choices.find(({ site: test }) => test === assumedBranchOf(origin));
  const choice = neverTrue ?? decidingChoice(origin, error);
  const subject = call && subjectOf(call);
  const isEarlier =
    choice?.handler && handler && choice.handler.at !== handler.at && !isWithin(handler, choice.handler);
  const first = isEarlier ? choice.handler : handler;
  const choosing =
    choice?.side === undefined ? 'the error is classified here' : 'this test chooses the branch';
  const fallback = neverTrue ? undefined : defaultOf(origin, error);
  const catching = (from: Site, to: Site | undefined): TracePoint[] => [
    ...callsBetween(from, to),
    [to, CAUGHT, 'catch'],
  ];
  return [
    [site, subject ? `${subject} fails${error ? ` with ${error.name}` : ''}` : 'this throws'],
    ...catching(site, first),
    fallback
      ? [fallback, 'the error gets this default']
      : [choice?.site, neverTrue ? 'this test is never true for that error' : choosing],
    ...(first && first !== handler ? catching(first, handler) : []),
  ];
}

/**
 * The steps up to the wrong action, where that is what a handler fails to do. The handler starts before its
 * tests and its abort.
 */
function withOmission(
  steps: readonly TracePoint[],
  { kind, site, offender }: CheckReport,
  action: string,
): TracePoint[] {
  const index = steps.findLastIndex(([, , role]) => role === 'catch');
  const [before, inside] = index < 0 ? [steps, []] : [steps.slice(0, index), steps.slice(index + 1)];
  const abort: TracePoint[] =
    kind === 'missing-rewind' && offender ? [[offender, 'the transaction is aborted']] : [];
  const isAbortFirst = offender !== undefined && isBefore(offender, site);
  const after = [...inside, ...(isAbortFirst ? [] : abort)].filter(([place]) => place);
  const [place, message] = after.at(-1) ?? [];
  return [
    ...before,
    ...(isAbortFirst ? abort : []),
    ...(place
      ? [
          [site, CAUGHT] as const,
          ...after.slice(0, -1),
          [place, `${message ?? ''}, and the handler ${action}`] as const,
        ]
      : [[site, `this handler ${action}`] as const]),
  ];
}

function stepsOf(report: CheckReport, error: NamedError | undefined): TracePoint[] {
  const { kind, detail, related, site, offender = site, earlier } = report;
  const action = valueFor(DESCRIPTORS[kind].lastStep, report);
  const origin = earlier ?? report.origin;
  if (action === undefined || (!origin && detail !== 'done')) return [];
  const failure = origin ? failureSteps(origin, earlier ? undefined : error) : [];
  if (detail === 'other-operation') return [...failure, [offender, action]];
  if (detail === 'unawaited') {
    return [
      ...failure.slice(0, 1),
      [site, 'the promise is returned without `await`'],
      [related, `this handler ${action}`],
    ];
  }
  if (
    kind === 'swallowed' ||
    kind === 'missing-rewind' ||
    detail === 'hidden-failure' ||
    detail === 'hidden-doubt'
  ) {
    return withOmission(failure, report, action);
  }
  if (detail === 'after-abort') {
    const abort: TracePoint[] = related === origin?.site ? [] : [[related, 'the transaction is aborted']];
    return [...failure, ...abort, [site, action]];
  }
  const isLoop = isWithin(offender, site) && !offender.chain.includes(site);
  return [
    [detail === 'done' ? related : undefined, 'the commit succeeds'],
    [detail === 'race' ? related : undefined, 'the commit is slow, and may still succeed'],
    ...failure,
    [site, isLoop ? 'the loop runs again' : 'the path continues through this call'],
    [offender, action],
  ];
}

export function traceOf(report: CheckReport, error: NamedError | undefined): TraceStep[] {
  const steps = stepsOf(report, error);
  const placed = steps.flatMap(([site, message]) => (site ? { at: userSite(site).at, message } : []));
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
