/*
 * Tells the mistakes of an installed package from those of the project that calls it. A file of the project
 * is analysed alone for this (see contracts.ts). For a package that would take long and, without its types,
 * miss mistakes, so the call chains decide.
 */
import type { CheckReport } from '../../checks/check.js';
import { valueFor } from '../../checks/finding-kind.js';
import { userSite } from '../../checks/queries/places.js';
import type { Site } from '../../domain/sites.js';
import { errorHookOf } from '../../engine/packages/error-hooks.js';
import type { Interpreter } from '../../engine/interpreter.js';
import { projectCallOf } from '../../engine/packages/package-calls.js';
import { DESCRIPTORS } from './kind-descriptors.js';
import type { Run } from '../runs/run-checks.js';

/** Whoever owns their kinds, the project has left out a step that only it can take. */
const OMISSIONS: ReadonlySet<CheckReport['detail']> = new Set([
  'next-call',
  'no-id',
  'not-connected',
  'not-initialised',
  'not-begun',
]);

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

export function isMistakeOfPackage(report: CheckReport, { project, operations }: Run): boolean {
  const { kind, detail, site, related, origin } = report;
  if (report.isAtHook) return false;
  const isInstalled = (one: Site | undefined): boolean =>
    one !== undefined && project.isInstalled(userSite(one).at.file);
  const call = projectCallOf(project, site);
  if (!call) return isInstalled(site);
  const isUnderCall = (one: Site | undefined): boolean =>
    isInstalled(one) && projectCallOf(project, one) === call;
  // A report on a helper's loop or handler has been moved to its call. The project has chosen what
  // `retry(() => tx.send())` repeats, but not what a helper does with a transaction that it begins itself.
  if (!isInstalled(site)) {
    return (
      isUnderCall(origin?.begin) &&
      isUnderCall(origin?.handler) &&
      (kind === 'swallowed' || (REPETITIONS.has(kind) && report.offender?.chain.includes(call) === true))
    );
  }
  if (OMISSIONS.has(detail)) return false;
  // In `quietly(() => bus.run(work))`, the project has put its own transaction under the package's `catch`.
  if (
    kind === 'swallowed' &&
    origin &&
    !isUnderCall(origin.begin) &&
    projectCallOf(project, origin.site) !== call
  ) {
    return !origin.site.chain.includes(call);
  }
  const owner = valueFor(DESCRIPTORS[report.kind].owner, report);
  if (owner !== 'combination') return owner === 'package';
  if (kind === 'left-open') {
    return [...operations.values()].some((one) => one.table.operation === 'commit' && isUnderCall(one.site));
  }
  const parts = [report.call, related].filter((one) => one !== undefined);
  if (MISPLACED_CALLS.has(kind)) return parts.every(isUnderCall);
  // A callback's send that fails is no mistake: what matters is who handles its error.
  return isUnderCall(origin?.handler) || parts.every(({ chain }) => chain.includes(call));
}
