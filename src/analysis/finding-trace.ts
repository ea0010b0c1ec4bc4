/* The steps that lead to a finding, each at its real place. They come from the sites of the report, and need no further run. */
import type { Report } from '../checks/check.js';
import type { FindingKind } from '../checks/finding-kind.js';
import { userSite } from '../checks/places.js';
import type { Choice, Fault } from '../domain/errors.js';
import { contains, isWithin, type Site } from '../domain/sites.js';
import type { Location } from '../ir/instructions.js';
import { isModelCode } from '../modules/project.js';
import type { TraceStep } from './result.js';

type Step = readonly [site: Site | undefined, message: string];

/** What the wrong action does, by kind or by kind and detail. The other kinds are not about an error's path. */
const ACTIONS: Partial<Record<FindingKind | `${FindingKind} ${string}`, string>> = {
  resend: 'the same records are sent again, without an abort',
  'abortable-test': 'this tests for an abortable error',
  'abort-loop': 'the transaction is aborted again',
  swallowed: 'this handler neither passes the error on nor replaces the producer',
  'abort-after-commit': 'the abort follows the commit',
  replay: 'the same records are sent again in a new transaction',
  'commit-after-failed-send': 'the transaction is committed anyway',
  'futile-retry': 'the same producer is tried again',
  'futile-retry endless': 'this is tried again without a limit',
  'defunct-reuse': 'the same producer is used again',
  'defunct-reuse pooled': 'the producer is kept for reuse',
  'defunct-reuse next-call': 'the next call begins on the same producer',
  'defunct-reuse factory': 'the runner asks for a new producer, and gets the same one',
  'unguarded-abort': 'the abort fails, and its error replaces the first',
  'missing-rewind': 'this handler goes on without rewinding the consumer',
  'left-open': 'the transaction that began here stays open',
};

/** The calls that an error leaves on its way to its handler. Of a long chain, the first and the last. */
function callsBetween({ site, handler }: Fault): Site[] {
  const calls = userSite(site)
    .chain.slice(0, -1)
    .filter(
      (call) =>
        !isModelCode(call.at) && !handler?.chain.includes(call) && !contains(call.at, userSite(site).at),
    )
    .reverse();
  return calls.filter((_, index) => index === 0 || index === calls.length - 1);
}

/** The last choice whose alternatives do not lead to the same place. */
function decidingChoice({ choices }: Fault): Choice | undefined {
  const areAlternatives = (a: Choice, b: Choice): boolean =>
    a !== b &&
    (a.side === undefined ? b.side === undefined && a.site.caller === b.site.caller : a.site === b.site);
  return choices.findLast((choice) => !choices.some((other) => areAlternatives(choice, other)));
}

function failureSteps(fault: Fault): Step[] {
  const choice = decidingChoice(fault);
  return [
    [fault.site, fault.call ? `the ${fault.call.table.operation} fails` : 'this throws'],
    ...callsBetween(fault).map((call): Step => [call, 'the error comes out of this call']),
    [fault.handler, 'the error is caught here'],
    [
      choice?.site,
      choice?.side === undefined ? 'the error is classified here' : 'this test chooses the branch',
    ],
  ];
}

/** The steps between the failure and the wrong action, and the place of that action. */
function endOf({ kind, site, offender = site }: Report): { readonly between: Step; readonly last: Site } {
  if (kind === 'missing-rewind') return { between: [offender, 'the transaction is aborted'], last: site };
  const isLoop = isWithin(offender, site) && !offender.chain.includes(site);
  return {
    between: [site, isLoop ? 'the loop runs again' : 'the path continues through this call'],
    last: offender,
  };
}

export function traceOf(report: Report): TraceStep[] {
  const { kind, detail = '', related } = report;
  const action = ACTIONS[`${kind} ${detail}`] ?? ACTIONS[kind];
  const fault = report.earlier ?? report.fault;
  if (action === undefined || (!fault && detail !== 'done')) return [];
  const { between, last } = endOf(report);
  const steps: Step[] = [
    [detail === 'done' ? related : undefined, 'the commit succeeds'],
    ...(fault ? failureSteps(fault) : []),
    between,
    [last, action],
  ];
  const placed = steps.flatMap(([site, message]) => (site ? { at: userSite(site).at, message } : []));
  const isShown = ({ at }: { readonly at: Location }, index: number): boolean =>
    index === 0 || index === placed.length - 1 || (at !== placed[index - 1]?.at && at !== userSite(last).at);
  return placed.filter(isShown).map(({ at: { file, line, column, start, end }, message }) => ({
    file,
    line,
    column: column + 1,
    length: end - start,
    message,
  }));
}
