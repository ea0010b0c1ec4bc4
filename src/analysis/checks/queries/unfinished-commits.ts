/*
 * Finds the operations that follow a failed commit, in the same call or in the next, when nothing has ended
 * its transaction.
 */
import { profileOf } from '../../../clients/index.js';
import { has, Status, type ErrorRecord } from '../../domain/errors.js';
import type { State } from '../../domain/state.js';
import { traitsOf } from '../../engine/entry-points/entry-kinds.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import type { Observer, OperationEvent } from '../../kafka/events.js';
import { isOnProducer } from '../../kafka/transitions.js';

function isUnfinished(state: State, error: ErrorRecord): boolean {
  if (error.table?.operation !== 'commit' || has(error, Status.ClosedOrReplaced | Status.Cancelled)) {
    return false;
  }
  const session = state.sessionOf(error.producer);
  return (
    session?.phase === 'committing' &&
    !session.isEscaped &&
    profileOf(session.client).behaviour.abortsAfterFailedCommit
  );
}

type Listener = (error: ErrorRecord, event: OperationEvent, isNextCall: boolean) => void;

export function afterUnfinishedCommits(listener: Listener): Observer {
  /** The errors of the commits that were still unfinished when their entry point ended. */
  const left = new Set<ErrorRecord>();
  const notify: Listener = (error, event, isNextCall) => {
    if (!event.runner && isOnProducer(error, event.producer)) {
      listener(error, event, isNextCall);
    }
  };
  return {
    operation(event) {
      for (const error of event.state.errors) {
        if (has(error, Status.Caught) && isUnfinished(event.state, error)) {
          notify(error, event, false);
        }
      }
    },
    exit({ state, entry, site }) {
      for (const error of traitsOf(entry).passesErrorsOn ? [] : state.errors) {
        if (isUnfinished(state, error) && !isArgument(error.producer, site)) {
          left.add(error);
        }
      }
    },
    nextCall(event, errors) {
      // Only the first operation of the next call matters: a commit, an abort or a close cleans up after the
      // earlier call.
      for (const error of errors) {
        if (left.delete(error)) {
          notify(error, event, true);
        }
      }
    },
  };
}
