/* What a program already does, so that the advice of a finding does not ask for it. */
import { isGone, isGivenUp } from '../../checks/recovery/fates/fate.ts';
import { breaksOnFailedSend } from '../../../clients/derived-facts.ts';
import type { Operation } from '../../../taxonomy/index.ts';
import type { CheckReport } from '../../checks/check.ts';
import type { TestRecord } from '../../checks/error-tests/test-record.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { Outcome } from '../runs/outcomes.ts';
import type { Run } from '../runs/run-checks.ts';

/**
 * Whether the entry point of a report replaces its producer after some error. A replacement behind a test
 * that is never true counts too: `intended` is the run that enters such branches.
 */
export function recreatesProducer({ outcomes, intended }: Run, { call }: CheckReport): boolean {
  const entry = entrySiteOf(call).at;
  return [...outcomes, ...(intended?.outcomes ?? [])].some(
    ({ fate, origins }) => fate === 'replaced' && origins.some(({ site }) => entrySiteOf(site).at === entry),
  );
}

/** The paths that show what the program does after the call of a report has failed. */
function outcomesAfter({ outcomes, operations }: Run, { call, operation, client }: CheckReport): Outcome[] {
  const ofCall = outcomes.filter(({ origins }) => origins.some(({ site }) => site === call));
  if (operation !== 'abort') return ofCall;
  // If the client still works after a successful abort, only the paths on which that fails must recover.
  if (ofCall.length > 0 && !breaksOnFailedSend(client)) return ofCall;

  // Otherwise the error that led to the abort needs a recovery too. Here a caller gets only that one:
  //   catch (error) { await tx.abort().catch(console.error); throw error; }
  const begin = operations.get(call)?.begin?.at;
  const ofTransaction = outcomes.filter(({ origins }) =>
    origins.some((origin) => begin && origin.begin?.at === begin),
  );
  const aborted = [...ofCall, ...ofTransaction.filter(({ isAborted }) => isAborted)];
  if (aborted.length > 0) return aborted;
  // No path has got past the abort, so go by what the code around the transaction does after a failed commit.
  return ofTransaction.filter(({ origins }) => origins[0]?.call?.table.operation === 'commit');
}

function recovers({ contexts }: Run, { fate, origins, mayRecoverLater }: Outcome): boolean {
  if (isGivenUp(fate) || mayRecoverLater) return true;
  // A closed client of NestJS gets a new producer from the `connect()` with which the next call starts.
  return fate === 'closed' && origins.every(({ site }) => contexts.get(site)?.connectsOwner);
}

/** Whether there are such paths, and each of them recovers. */
const allRecover = (run: Run, outcomes: readonly Outcome[]): boolean =>
  outcomes.length > 0 && outcomes.every((outcome) => recovers(run, outcome));

/** Whether every path on which the call of a report fails leads to a new producer or an exit. */
export function recoversOnEveryPath(run: Run, report: CheckReport): boolean {
  return allRecover(run, outcomesAfter(run, report));
}

/** The paths on which any operation fails in the entry point of a report. */
const outcomesInEntry = ({ outcomes }: Run, { call }: CheckReport): Outcome[] =>
  outcomes.filter(({ origins }) => origins.some(({ site }) => entrySiteOf(site).at === entrySiteOf(call).at));

const isAfter = (operation: Operation, { origins }: Outcome): boolean =>
  origins.some(({ call }) => call?.table.operation === operation);

/** Whether a rethrown error of a send would meet the recovery that every failed commit gets. */
export function recoversOnThrow(run: Run, report: CheckReport): boolean {
  const outcomes = outcomesInEntry(run, report);
  const afterCommit = outcomes.filter((outcome) => isAfter('commit', outcome));
  const afterSend = outcomes.filter((outcome) => isAfter('send', outcome) && outcome.isFailure);
  return allRecover(run, afterCommit) && allRecover(run, afterSend);
}

/** Whether the entry point of a report creates its producer, and leaves it open after some error. */
export function hasProducerPerCall(run: Run, report: CheckReport): boolean {
  // A shared producer may be stored only after its `connect()`, so a failure before the begin proves nothing.
  const fates = outcomesInEntry(run, report)
    .filter((outcome) => isAfter('send', outcome) || isAfter('commit', outcome))
    .map(({ fate }) => fate);
  return fates.includes('discarded') && fates.every(isGone);
}

/** Whether the paths of an abort that keep the producer all throw, in a file that another one imports. */
export function mayBeRecoveredByCaller(run: Run, report: CheckReport): boolean {
  return (
    report.operation === 'abort' &&
    outcomesAfter(run, report).every((outcome) => outcome.isFailure || recovers(run, outcome)) &&
    run.project.hasImporters()
  );
}

/**
 * The tests that can be true, in the same handlers as the dead test at a site. The advice must not ask for
 * one of those again. In `error.code === 90 || error.code === -144`, that is the second test.
 */
export function liveTestsBeside({ tests }: Run, { at }: Site): TestRecord[] {
  const handlers = new Set([...(tests.get(at)?.origins.values() ?? [])].map(({ handler }) => handler));
  return [...tests.values()].filter(
    ({ canBeTrue, origins }) =>
      canBeTrue && [...origins.values()].some(({ handler }) => handlers.has(handler)),
  );
}
