/* Compares what becomes of a producer that an error has broken, before and after a change. */
import type { Analysis, EntryPoint, ErrorOutcome, Fate, Finding } from '../../analysis/result.js';
import { profileOf } from '../../clients/index.js';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/possible-clients.js';
import { contains } from '../../syntax/enclosing.js';
import type { TSESTree } from '../../syntax/estree.js';
import { categoryOf, isCanonicalName } from '../../taxonomy/index.js';
import {
  CALLERS_PRODUCER,
  hasReason,
  LOSES_RECORD,
  LOSES_RECOVERY,
  MAY_RESUME,
  NEEDS_REVIEW,
  ONLY_LOGGED,
  SAFE,
  STILL_OPEN,
  UNRESOLVED,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { ToOld } from '../editing/change.js';

/** One error after which a new producer is needed, and what one path does with the old one. */
export interface Breakage extends Pick<ErrorOutcome, 'operation' | 'fate'> {
  /** The offset of the failed call in the old text; undefined for a call that the change adds. */
  readonly at: number | undefined;
  readonly row: string;
}

export const breakagesOf = (entryPoints: readonly EntryPoint[], toOld: ToOld): Breakage[] =>
  entryPoints
    .flatMap(({ outcomes }) => outcomes)
    .flatMap(({ call, client, operation, rows, fate }) => {
      const at = toOld(call.range[0]);
      const isEnd = operation === 'commit' || operation === 'abort';
      const breaksAlways =
        operation === 'send' ? breaksOnFailedSend(client) : isEnd && breaksOnFailedEnd(client);
      return [...rows]
        .filter((row) => breaksAlways || categoryOf(row, operation) === 'application-recoverable')
        .map((row) => ({ at, operation, row, fate }));
    });

export const RECOVERED: readonly Fate[] = ['replaced', 'closed', 'exits'];
const CARRIED_ON: readonly Fate[] = ['kept', 'returned'];
export const NEVER_REUSED: readonly Fate[] = ['replaced', 'exits', 'discarded'];

const errorsWith = (breakages: readonly Breakage[], fates: readonly Fate[]): Set<string> =>
  new Set(
    breakages
      .filter(({ fate }) => fates.includes(fate))
      .map(({ at, operation, row }) => `${at ?? 'new'} ${operation} ${row}`),
  );

/** Whether the producer is now kept after an error that used to close it, replace it or end the process. */
export function losesRecovery(before: readonly Breakage[], after: readonly Breakage[]): boolean {
  const [was, is] = [errorsWith(before, RECOVERED), errorsWith(after, RECOVERED)];
  return [...errorsWith(after, CARRIED_ON)].some((error) => was.has(error) && !is.has(error));
}

/** The offsets of the calls after whose error a producer that needs replacing can stay in use. */
export const unrecoveredCalls = (breakages: readonly Breakage[]): number[] => [
  ...new Set(breakages.flatMap(({ at, fate }) => (at !== undefined && CARRIED_ON.includes(fate) ? at : []))),
];

/** What becomes of the errors of a finding. Its call may have been that of a retry helper, which a change has removed. */
export const outcomesOf = (
  { call, operation, rows }: Finding,
  entryPoints: readonly EntryPoint[],
  toOld: ToOld = (at) => at,
): ErrorOutcome[] =>
  entryPoints
    .flatMap(({ outcomes }) => outcomes)
    .filter((one) => {
      const at = toOld(one.call.range[0]) ?? -1;
      return (
        call.range[0] <= at &&
        at < call.range[1] &&
        one.operation === operation &&
        [...one.rows].some((row) => rows.has(row))
      );
    });

/** Contrary to KIP-1050, librdkafka can mark a refused abort as abortable. It never uses the name of Java's class. */
export const mayNeedSecondAbort = ({ kind, client, quoted = {} }: Finding): boolean =>
  kind === 'abort-loop'
    ? !breaksOnFailedEnd(client)
    : kind === 'abortable-test' &&
      (client === 'rdkafka' || client === 'confluent') &&
      !profileOf(client).behaviour.alwaysFalse.includes(quoted['property'] ?? '') &&
      !isCanonicalName(quoted['spelling'] ?? '');

/** Judges what follows a failure that the program used to retry or ignore. */
function safetyOfOutcomes(finding: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  const { kind, client } = finding;
  if (mayNeedSecondAbort(finding)) {
    // A second abort gets over a timeout, so only a new producer makes up for it.
    const worse = outcomes.filter(({ fate }) =>
      kind === 'abort-loop' ? fate !== 'replaced' && fate !== 'discarded' : fate === 'kept',
    );
    return worse.some(({ fate }) => fate === 'exits') ? LOSES_RECOVERY : worse.length > 0 ? MAY_RESUME : SAFE;
  }
  const visibility = outcomes.every(({ isSurfaced }) => isSurfaced) ? SAFE : ONLY_LOGGED;
  if (kind !== 'resend') return kind === 'commit-after-failed-send' ? visibility : SAFE;
  if (outcomes.some((one) => !one.isSurfaced && !one.isAborted && !RECOVERED.includes(one.fate)))
    return UNRESOLVED;
  if (!breaksOnFailedSend(client) || finding.operation !== 'send')
    return weakest(
      visibility,
      outcomes.some((one) => one.fate === 'kept' && !one.isAborted) ? STILL_OPEN : SAFE,
    );
  // The resend keeps the sequence numbers right and an abort does not. A closed producer of kafkajs can be connected again.
  const open = outcomes.filter(
    ({ fate }) => !NEVER_REUSED.includes(fate) && (fate !== 'closed' || client !== 'platformatic'),
  );
  if (open.some(({ fate }) => fate !== 'returned')) return LOSES_RECORD;
  return weakest(visibility, open.length > 0 || outcomes.length === 0 ? CALLERS_PRODUCER : SAFE);
}

/** The same, and where the producer is left to the callers in other files, with what they do. */
export function safetyOfFailure(finding: Finding, after: Analysis, toOld: ToOld): Applicability {
  const own = outcomesOf(finding, after.entryPoints, toOld);
  const local = safetyOfOutcomes(finding, own);
  if (!hasReason(local, LOSES_RECORD, CALLERS_PRODUCER, MAY_RESUME, STILL_OPEN)) return local;
  const isFollowed = (entry: EntryPoint): boolean =>
    outcomesOf(finding, [entry], toOld).length === 0 ||
    after.callers().some(({ calls }) => !entry.node || calls.has(entry.node));
  const outer = outcomesOf(finding, after.callers(), toOld);
  return outer.length > 0 && after.entryPoints.every(isFollowed)
    ? weakest(NEEDS_REVIEW, safetyOfOutcomes(finding, outer))
    : local;
}

/** What becomes of the producer after any error of the calls in some code. */
export const fatesIn = ({ entryPoints }: Analysis, code: TSESTree.Node): Fate[] =>
  entryPoints.flatMap(({ outcomes }) =>
    outcomes.flatMap(({ call, fate }) => (contains(code, call) ? fate : [])),
  );
