/* What a program already does, so that the advice of a finding does not ask for it. */
import { breaksOnFailedSend } from '../../../clients/possible-clients.js';
import type { Report } from '../../checks/check.js';
import type { TestRecord } from '../../checks/errors/error-checks.js';
import { entrySiteOf, type Site } from '../../domain/sites.js';
import type { FateRecord } from '../runs/producer-fates.js';
import type { Run } from '../runs/run-checks.js';

/**
 * Whether the entry point of a report replaces its producer after some error, if only behind a test that is
 * never true.
 */
export function recreatesProducer({ fates, intended }: Run, { call }: Report): boolean {
  const entry = entrySiteOf(call).at;
  return [...fates, ...(intended?.fates ?? [])].some(
    ({ fate, origins }) => fate === 'replaced' && origins.some(({ site }) => entrySiteOf(site).at === entry),
  );
}

/**
 * The paths on which the call of a report fails. Those of an abort include the failures that lead to it,
 * since its own error is often only logged. If no path gets past the abort, a failed commit shows
 * what the code around the transaction does.
 */
function fatesAfter({ fates, operations }: Run, { call, operation, client }: Report): FateRecord[] {
  const own = fates.filter(({ origins }) => origins.some(({ site }) => site === call));
  // With most clients, it is right to keep the producer after a successful abort.
  if (operation !== 'abort' || (own.length > 0 && !breaksOnFailedSend(client))) return own;
  const begin = operations.get(call)?.begin?.at;
  const ofTransaction = fates.filter(({ origins }) =>
    origins.some((origin) => begin && origin.begin?.at === begin),
  );
  const aborted = [...own, ...ofTransaction.filter(({ isAborted }) => isAborted)];
  return aborted.length > 0
    ? aborted
    : ofTransaction.filter(({ origins }) => origins[0]?.call?.table.operation === 'commit');
}

/** A closed client of NestJS gets a new producer from the `connect()` with which the next call starts. */
const recovers = ({ contexts }: Run, { fate, origins, mayRecoverLater = false }: FateRecord): boolean =>
  fate === 'replaced' ||
  fate === 'exits' ||
  mayRecoverLater ||
  (fate === 'closed' && origins.every(({ site }) => contexts.get(site)?.connectsOwner));

/** Whether every path on which the call of a report fails leads to a new producer or an exit. */
export function isRecovered(run: Run, report: Report): boolean {
  const own = fatesAfter(run, report);
  return own.length > 0 && own.every((record) => recovers(run, record));
}

/** Whether the paths that keep the producer pass their errors on, in a file that another one imports. */
export function mayBeRecoveredByCaller(run: Run, report: Report): boolean {
  return (
    report.operation === 'abort' &&
    fatesAfter(run, report).every((record) => record.isFailure || recovers(run, record)) &&
    run.project.hasImporters()
  );
}

/** The tests that some errors pass, in the handlers that reach the test at a site. */
export function liveTestsBeside({ tests }: Run, { at }: Site): TestRecord[] {
  const handlers = new Set([...(tests.get(at)?.origins.values() ?? [])].map(({ handler }) => handler));
  return [...tests.values()].filter(
    ({ canBeTrue, origins }) =>
      canBeTrue && [...origins.values()].some(({ handler }) => handlers.has(handler)),
  );
}
