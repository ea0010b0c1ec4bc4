/* Compares what becomes of a producer that an error has broken, before and after a change. */
import { isHandled, isInUse } from '../../analysis/checks/recovery/fates/fate.ts';
import type { EntryPoint, ErrorOutcome } from '../../analysis/result.ts';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/derived-facts.ts';
import { categoryOf, type RowId } from '../../taxonomy/index.ts';
import type { ToOld } from '../editing/change.ts';

/** Errors of one call that break the producer, and what one path does with that producer. */
export interface Breakage extends Pick<ErrorOutcome, 'operation' | 'fate'> {
  /** The offset of the failed call in the old text; undefined for a call that the change adds. */
  readonly at: number | undefined;
  readonly rows: readonly string[];
}

/** Whether every error of an operation breaks its client's producer, whatever the error's category. */
function alwaysBreaks({ operation, client }: ErrorOutcome): boolean {
  if (operation === 'send') return breaksOnFailedSend(client);
  return (operation === 'commit' || operation === 'abort') && breaksOnFailedEnd(client);
}

export const breakagesOf = (entryPoints: readonly EntryPoint[], toOld: ToOld): Breakage[] =>
  entryPoints
    .flatMap(({ outcomes }) => outcomes)
    .map((outcome) => {
      const { call, operation, fate } = outcome;
      const breaks = (row: RowId | 'unknown'): boolean =>
        alwaysBreaks(outcome) || categoryOf(row, operation) === 'application-recoverable';
      return { at: toOld(call.range[0]), operation, rows: [...outcome.rows].filter(breaks), fate };
    });

const errorsOf = ({ at, operation, rows }: Breakage): string[] =>
  rows.map((row) => `${at ?? 'new'} ${operation} ${row}`);

/** The errors, each with its call, from which some path recovers. */
const recoveredErrorsOf = (breakages: readonly Breakage[]): ReadonlySet<string> =>
  new Set(breakages.filter(({ fate }) => isHandled(fate)).flatMap(errorsOf));

/** Whether a change keeps a broken producer in use after an error from which the program recovered. */
export function losesRecovery(before: readonly Breakage[], after: readonly Breakage[]): boolean {
  const wasRecovered = recoveredErrorsOf(before);
  const isStillRecovered = recoveredErrorsOf(after);
  return after
    .filter(({ fate }) => isInUse(fate))
    .flatMap(errorsOf)
    .some((error) => wasRecovered.has(error) && !isStillRecovered.has(error));
}
