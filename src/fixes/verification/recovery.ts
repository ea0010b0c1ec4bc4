/* Compares what becomes of a producer that an error has broken, before and after a change. */
import type { EntryPoint, ErrorOutcome, Fate, Finding } from '../../analysis/result.js';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/possible-clients.js';
import { categoryOf } from '../../taxonomy/index.js';
import { CALLERS_PRODUCER, LOSES_RECORD, SAFE, type Applicability } from '../applicability.js';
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

const RECOVERED: readonly Fate[] = ['replaced', 'closed', 'exits'];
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

/**
 * What follows the abort that takes the place of a resend. With kafkajs and Platformatic, the resend keeps the producer's sequence numbers
 * right and the abort does not, so the producer must not be used again.
 */
export function safetyOfAbort(
  { kind, client, call, rows }: Finding,
  after: readonly Breakage[],
): Applicability {
  if (kind !== 'resend' || !breaksOnFailedSend(client)) return SAFE;
  const retried: ReadonlySet<string> = rows;
  const fates = after
    .filter(({ at, operation, row }) => at === call.range[0] && operation === 'send' && retried.has(row))
    .map(({ fate }) => fate);
  // Unlike that of kafkajs, a closed producer of Platformatic cannot be connected again.
  const open = fates.filter(
    (fate) => !NEVER_REUSED.includes(fate) && (fate !== 'closed' || client !== 'platformatic'),
  );
  if (fates.length === 0 || open.some((fate) => fate !== 'returned')) return LOSES_RECORD;
  return open.length > 0 ? CALLERS_PRODUCER : SAFE;
}
