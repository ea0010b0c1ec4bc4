/* Compares what becomes of a producer that an error has broken, before and after a change. */
import type { EntryPoint, ErrorOutcome, Fate, Finding } from '../../analysis/result.js';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/possible-clients.js';
import { categoryOf } from '../../taxonomy/index.js';
import type { Source } from '../candidate.js';
import type { ToOld } from '../editing/change.js';
import { isConsumerCallback } from '../preconditions/rejection.js';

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
const NEVER_REUSED: readonly Fate[] = ['replaced', 'exits', 'discarded'];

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

/**
 * The calls after whose failure a consumer delivers a record again that can then be lost or doubled. It is lost if it goes to a producer
 * that drops it as a duplicate. It is doubled if another producer repeats a commit that succeeded. Offsets in the transaction prevent
 * that only after a restart: a running consumer delivers again from its own position.
 */
export function riskyRedeliveries(
  entryPoints: readonly EntryPoint[],
  source: Source,
  toOld: ToOld,
): { readonly at: number | undefined; readonly effect: 'lost' | 'doubled' }[] {
  return entryPoints.flatMap(({ node, outcomes }) => {
    const sendsOffsets = outcomes.some(({ operation }) => operation === 'sendOffsets');
    const risky = outcomes.filter(
      ({ client, operation, fate, isFailure }) =>
        isFailure &&
        (NEVER_REUSED.includes(fate)
          ? operation === 'commit' && !(sendsOffsets && fate === 'exits')
          : operation === 'send' && breaksOnFailedSend(client)),
    );
    return risky.length > 0 && isConsumerCallback(source, node)
      ? risky.map(({ call, operation }) => ({
          at: toOld(call.range[0]),
          effect: operation === 'commit' ? 'doubled' : 'lost',
        }))
      : [];
  });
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
): 'safe' | 'up-to-caller' | 'unsafe' {
  if (kind !== 'resend' || !breaksOnFailedSend(client)) return 'safe';
  const retried: ReadonlySet<string> = rows;
  const fates = after
    .filter(({ at, operation, row }) => at === call.range[0] && operation === 'send' && retried.has(row))
    .map(({ fate }) => fate);
  const open = fates.filter((fate) => !NEVER_REUSED.includes(fate));
  if (fates.length === 0 || open.some((fate) => fate !== 'returned')) return 'unsafe';
  return open.length > 0 ? 'up-to-caller' : 'safe';
}
