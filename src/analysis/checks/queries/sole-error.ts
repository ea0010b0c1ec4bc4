/* What follows a second error, such as a failed abort, says nothing about how the first one is handled. */
import type { ErrorRecord } from '../../domain/errors.js';
import type { State } from '../../domain/state.js';

/** The only error of a path, even if it is the application's own or an abort's. */
export const soleErrorOfAnyKind = ({ errors }: State): ErrorRecord | undefined =>
  errors.length === 1 ? errors[0] : undefined;

/** The error of a path on which one operation has failed, other than an abort, and nothing else has. */
export function soleError(state: State): ErrorRecord | undefined {
  const error = soleErrorOfAnyKind(state);
  return error?.table && error.table.operation !== 'abort' ? error : undefined;
}
