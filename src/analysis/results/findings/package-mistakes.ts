/*
 * Tells the mistakes of an installed package from those of the project that calls it. A file of the project
 * is analysed alone for this (see contracts.ts). For a package that would take long and, without its types,
 * miss mistakes, so the call chains decide.
 */
import type { CheckReport } from '../../checks/check.ts';
import { valueFor } from '../../checks/finding-kind.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import type { Site } from '../../domain/sites.ts';
import { errorHookOf } from '../../engine/packages/error-hooks.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { projectCallOf } from '../../engine/packages/package-calls.ts';
import { commitsIn } from './commits.ts';
import { DESCRIPTORS } from './kind-descriptors.ts';
import type { Run } from '../runs/run-checks.ts';

/** With these details, the project has left out a step that only it can take, whatever `owner` says. */
const OMISSIONS: ReadonlySet<CheckReport['detail']> = new Set([
  'next-call',
  'no-id',
  'not-connected',
  'not-initialised',
  'not-begun',
]);

/** A call at the wrong time. It is the package's mistake only if the package makes all the calls involved. */
const MISPLACED_CALLS: ReadonlySet<CheckReport['kind']> = new Set([
  'abort-loop',
  'outside',
  'invalid-order',
  'parallel-sends',
]);

const REPETITIONS: ReadonlySet<CheckReport['kind']> = new Set([
  'resend',
  'abort-loop',
  'replay',
  'futile-retry',
  'defunct-reuse',
]);

/**
 * Moves the report of an error that a package swallows to the project's callback or override, if that gets
 * the error.
 */
export function atErrorHook(interpreter: Interpreter, report: CheckReport): CheckReport {
  const { kind, site, origin } = report;
  const isInPackage = kind === 'swallowed' && interpreter.project.isInstalled(userSite(site).at.file);
  const hook = isInPackage && origin ? errorHookOf(interpreter, origin) : undefined;
  return hook ? { ...report, site: hook, isAtHook: true } : report;
}

/** Whether a report is at a place that only the package's authors can change. */
export function isMistakeOfPackage(report: CheckReport, run: Run): boolean {
  const { project } = run;
  const { kind, detail, site, origin } = report;
  // `atErrorHook` has moved it to the project's own code.
  if (report.isAtHook) return false;

  const isInstalled = (place: Site | undefined): boolean =>
    place !== undefined && project.isInstalled(userSite(place).at.file);
  const call = projectCallOf(project, site);
  if (!call) return isInstalled(site);
  /** Whether a place is in the package, and is reached through the same call of the project as the report. */
  const isUnderCall = (place: Site | undefined): boolean =>
    isInstalled(place) && projectCallOf(project, place) === call;

  // A report on a helper's loop or handler has been moved to its call. The project has chosen what
  // `retry(() => tx.send())` repeats, but not what a helper does with a transaction that it begins itself.
  if (!isInstalled(site)) {
    if (!isUnderCall(origin?.begin) || !isUnderCall(origin?.handler)) return false;
    if (kind === 'swallowed') return true;
    return REPETITIONS.has(kind) && report.offender?.chain.includes(call) === true;
  }
  if (OMISSIONS.has(detail)) return false;

  // In `quietly(() => bus.run(work))`, the project has put its own transaction under the package's `catch`.
  if (kind === 'swallowed' && origin) {
    const isFromOtherCall = !isUnderCall(origin.begin) && projectCallOf(project, origin.site) !== call;
    // It is then the project's mistake if the operation that failed runs inside this call.
    if (isFromOtherCall) return !origin.site.chain.includes(call);
  }

  const owner = valueFor(DESCRIPTORS[report.kind].owner, report);
  if (owner !== 'combination') return owner === 'package';
  return isCombinedByPackage(report, run, call, isUnderCall);
}

/**
 * For a mistake that takes several calls, whether the package has put them together.
 *
 * @param call - The project's call into the package.
 */
function isCombinedByPackage(
  report: CheckReport,
  run: Run,
  call: Site,
  isUnderCall: (place: Site | undefined) => boolean,
): boolean {
  const { kind, related, origin } = report;
  // The package has to end the transaction only if it also commits it.
  if (kind === 'left-open') return commitsIn(run).some(({ site }) => isUnderCall(site));

  const parts = [report.call, related].filter((place) => place !== undefined);
  if (MISPLACED_CALLS.has(kind)) return parts.every(isUnderCall);
  // A callback's send that fails is no mistake: what matters is who handles its error.
  return isUnderCall(origin?.handler) || parts.every(({ chain }) => chain.includes(call));
}
