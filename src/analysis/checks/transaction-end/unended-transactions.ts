/* Tells whether the transaction of a failed call is still in the state in which the failure has left it. */
import type { Operation } from '../../../taxonomy/index.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import type { Phase, Session } from '../../domain/sessions.ts';
import type { State } from '../../domain/state.ts';

const PHASE_AFTER_FAILURE: Readonly<Partial<Record<Operation, Phase>>> = {
  send: 'open',
  sendOffsets: 'open',
  commit: 'committing',
  abort: 'aborting',
};

/** The session of a failed call, unless its transaction has ended since or unknown code may have ended it. */
export function unendedSession(state: State, error: ErrorRecord): Session | undefined {
  const phase = error.table && PHASE_AFTER_FAILURE[error.table.operation];
  if (!phase || has(error, Status.ClosedOrReplaced | Status.Cancelled)) {
    return undefined;
  }
  const session = state.sessionOf(error.producer);
  const isLaterTransaction = phase === 'open' && has(error, Status.Restarted); // open because of a new begin
  return session?.phase === phase && !session.isEscaped && !isLaterTransaction ? session : undefined;
}
