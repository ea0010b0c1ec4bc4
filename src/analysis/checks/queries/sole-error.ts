/* What follows a second error, such as a failed abort, says nothing about how the first one is handled. */
import type { ErrorRecord } from '../../domain/errors.ts';
import { isWithin } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isAbortAlwaysRefused } from '../../kafka/errors/effects.ts';

/** The only error of a path, even if it is the application's own or an abort's. */
export const soleErrorOfAnyKind = ({ errors }: State): ErrorRecord | undefined =>
  errors.length === 1 ? errors[0] : undefined;

/** Whether an abort's error is caught before it leaves the handler, as in `await tx.abort().catch(log)`. */
export const isGuarded = ({ origins, recipient }: ErrorRecord): boolean =>
  origins.every(({ site, handler, raisedIn }) => {
    if (!handler || !recipient) return false; // a `finally` is a handler, but no recipient
    // An abort outside of a handler, as in a `finally`, must be guarded in its own function.
    return raisedIn
      ? isWithin(handler, raisedIn)
      : handler.chain.some(({ caller }) => caller === site.caller);
  });

/**
 * The error of a path on which one operation has failed, other than an abort, and nothing else has. An abort
 * that cannot succeed does not count as a second failure, if the handler catches its error and goes on.
 */
export function soleError(state: State): ErrorRecord | undefined {
  const [error, second, third] = state.errors;
  if (!error?.table || error.table.operation === 'abort' || third) return undefined;
  if (!second) return error;
  const isExpected = second.table?.operation === 'abort' && isAbortAlwaysRefused(error);
  return isExpected && isGuarded(second) ? error : undefined;
}
