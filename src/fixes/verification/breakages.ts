/* Compares what becomes of a producer that an error has broken, before and after a change. */
import type { EntryPoint, ErrorOutcome, Fate } from '../../analysis/result.js';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/derived-facts.js';
import { appendTo } from '../../support/multimap.js';
import { categoryOf } from '../../taxonomy/index.js';
import { LOSES_RECOVERY, REUSES_AFTER_ABORT, SAFE, STAYS_UP, type Applicability } from '../applicability.js';
import type { ToOld } from '../editing/change.js';
import { RECOVERED } from './recovery.js';

/** Errors of one call that break the producer, and what one path does with that producer. */
export interface Breakage extends Pick<
  ErrorOutcome,
  'operation' | 'fate' | 'isFailure' | 'isAborted' | 'client'
> {
  readonly mayRecoverLater: boolean;
  /** The offset of the failed call in the old text; undefined for a call that the change adds. */
  readonly at: number | undefined;
  readonly rows: readonly string[];
}

/** Whether every error of an operation breaks its client's producer, whatever the error's category. */
function alwaysBreaks({ operation, client }: ErrorOutcome): boolean {
  if (operation === 'send') return breaksOnFailedSend(client);
  return (operation === 'commit' || operation === 'abort') && breaksOnFailedEnd(client);
}

export function breakagesOf(entryPoints: readonly EntryPoint[], toOld: ToOld): Breakage[] {
  const breakages: Breakage[] = [];
  for (const outcome of entryPoints.flatMap(({ outcomes }) => outcomes)) {
    const { call, client, operation, fate, isFailure, isAborted, mayRecoverLater = false } = outcome;
    const rows = alwaysBreaks(outcome)
      ? [...outcome.rows]
      : [...outcome.rows].filter((row) => categoryOf(row, operation) === 'application-recoverable');
    if (rows.length === 0) continue;

    const at = toOld(call.range[0]);
    breakages.push({ at, operation, rows, fate, isFailure, isAborted, client, mayRecoverLater });
  }
  return breakages;
}

const STILL_IN_USE: readonly Fate[] = ['kept', 'returned'];

const failedCallOf = ({ at, operation }: Breakage): string => `${at ?? 'new'} ${operation}`;

/** Tells whether an error of a call is among the breakages that pass a test. */
function errorsWhere(
  all: readonly Breakage[],
  test: (breakage: Breakage) => boolean,
): (breakage: Breakage, row: string) => boolean {
  const byCall = new Map<string, Breakage[]>();
  for (const breakage of all.filter(test)) appendTo(byCall, failedCallOf(breakage), breakage);
  return (breakage, row) =>
    byCall.get(failedCallOf(breakage))?.some(({ rows }) => rows.includes(row)) ?? false;
}

/** Compares what becomes of the broken producers before and after a change. */
export function safetyOfBreakages(before: readonly Breakage[], after: readonly Breakage[]): Applicability {
  const isRecovered = ({ fate }: Breakage): boolean => RECOVERED.includes(fate);
  const [wasRecovered, isStillRecovered] = [
    errorsWhere(before, isRecovered),
    errorsWhere(after, isRecovered),
  ];
  const losesRecovery = (breakage: Breakage): boolean =>
    STILL_IN_USE.includes(breakage.fate) &&
    breakage.rows.some((row) => wasRecovered(breakage, row) && !isStillRecovered(breakage, row));
  if (after.some(losesRecovery)) return LOSES_RECOVERY;

  // An error that escaped may have crashed the process, whose restart replaced the producer.
  const hasEscaped = errorsWhere(before, ({ isFailure }) => isFailure);
  const wasSurvived = errorsWhere(before, ({ isFailure }) => !isFailure);
  const staysUp = (breakage: Breakage): boolean =>
    breakage.fate === 'kept' &&
    !breakage.isFailure &&
    breakage.rows.some((row) => hasEscaped(breakage, row) && !wasSurvived(breakage, row));
  return after.some(staysUp) ? STAYS_UP : SAFE;
}

/**
 * The tier for an added abort. Without it, the open transaction makes the next call fail. With it, that call
 * succeeds, but with the failed send's sequence numbers, so the broker may drop its records as duplicates.
 */
export function safetyOfNewAbort(before: readonly Breakage[], after: readonly Breakage[]): Applicability {
  const isReused = ({ operation, client, isAborted, fate }: Breakage): boolean =>
    operation === 'send' && breaksOnFailedSend(client) && isAborted && STILL_IN_USE.includes(fate);
  const wasReused = errorsWhere(before, isReused);
  const isNew = (breakage: Breakage): boolean => breakage.rows.some((row) => !wasReused(breakage, row));
  return after.filter(isReused).some(isNew) ? REUSES_AFTER_ABORT : SAFE;
}

/** The offsets of the calls after whose error a broken producer stays in use, with no code to replace it. */
export function unrecoveredCalls(breakages: readonly Breakage[]): number[] {
  const unrecovered = breakages.filter(
    ({ fate, mayRecoverLater }) => STILL_IN_USE.includes(fate) && !mayRecoverLater,
  );
  return [...new Set(unrecovered.flatMap(({ at }) => at ?? []))];
}
