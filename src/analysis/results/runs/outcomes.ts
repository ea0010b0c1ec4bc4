/*
 * Records the outcome of each path with an operation's error: what has become of the producer (its fate), and
 * whether the path has aborted, thrown and dropped the records. A path ends when it leaves its entry point,
 * or when it has caught the error and begins another transaction.
 *
 *   try { await tx.send(record); }
 *   catch (error) { await tx.abort(); if (!error.retriable) process.exit(1); }
 *
 * A failed send has two outcomes here, and both are aborted. One has the fate `exits`. The other has `kept`,
 * and drops its records.
 *
 * Unlike a finding, an outcome need not be certain. The fixes use the outcomes to tell whether a change is
 * safe on every path, and failures.ts to tell whether a recovery is seen. checks/recovery/fates decides the
 * fate of the producer, and checks/records that of the records.
 */
import type { CheckContext } from '../../checks/check.ts';
import type { Fate } from '../../checks/recovery/fates/fate.ts';
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import type { State } from '../../domain/state.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { errorsIn } from '../../engine/errors/error-flow.ts';
import type { Exit } from '../../engine/interpreter.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import type { Observer, OperationEvent } from '../../kafka/events.ts';
import { deferIsLastUse } from './last-uses.ts';
import type { PendingRecords } from './pending-records.ts';

/** What a path has done on its way from the error to its end. */
interface Path {
  readonly error: ErrorRecord;
  readonly origins: readonly ErrorOrigin[];
  /** The function of the entry point. */
  readonly entry: IrFunction;
  /** The entry point is an export or a callback, and not known to be called by a framework or a timer. */
  readonly hasUnknownCallers: boolean;
  /** An abort has followed the error. */
  readonly isAborted: boolean;
  /** The errors on the path. There are two if the abort has failed too. */
  readonly errorCount: number;
  /** The path has passed a test such as `failures >= 5`, so earlier failures do not take it. */
  readonly isBehindLimit: boolean;
}

export interface Outcome extends Path {
  readonly fate: Fate;
  /** The path keeps the producer, but a listener, an error handler or the next call may replace it. */
  readonly mayRecoverLater: boolean;
  /** The producer is closed and kept, and another transaction may follow. */
  readonly staysClosed: boolean;
  /** Another transaction gets the producer. */
  readonly isReused: boolean;
  /** No later call follows, for example because the script ends. */
  readonly isLastUse: boolean;
  /** The entry point throws, or ends the process. */
  readonly isFailure: boolean;
  /** The entry point throws the error, or returns it. */
  readonly propagates: boolean;
  /** The entry point was passed an open transaction, so its caller decides what follows. */
  readonly isInCallersTransaction: boolean;
  /** The program may go on without the failed records. */
  readonly dropsRecords: boolean;
  /** Another record of the transaction may still be unacknowledged. */
  readonly hasPendingRecord: boolean;
}

/** Returns an observer that fills `outcomes` once all paths have run. */
export function recordOutcomes(
  context: CheckContext,
  pendingRecords: PendingRecords,
  outcomes: Outcome[],
): Observer {
  const { interpreter, fates, records } = context;
  // A fate depends on the other paths too, so each outcome is completed at the end of the run.
  const deferred: (() => Outcome)[] = [];

  const pathOf = (state: State, error: ErrorRecord): Path => ({
    error,
    origins: error.origins,
    entry: interpreter.coverage.current,
    hasUnknownCallers: behaviourOf(interpreter.entry).hasUnknownCallers === true,
    isAborted: error.abort !== undefined,
    errorCount: state.errors.length,
    isBehindLimit: state.recoveryBranches.some(({ kind }) => kind === 'limit'),
  });

  const recordsAfter = (
    error: ErrorRecord,
    exit?: Exit,
  ): Pick<Outcome, 'dropsRecords' | 'hasPendingRecord'> => ({
    dropsRecords: error.origins.some((origin) =>
      ['dropped', 'unknown'].includes(records.fateOf(error, origin, exit).fate),
    ),
    hasPendingRecord: error.origins.some(({ call }) => call && pendingRecords.mayExistAfter(call)),
  });

  function noteBegin(event: OperationEvent, error: ErrorRecord): void {
    const fate = fates.fateAtBegin(event, error);
    // A begin on another producer says nothing about the one that has failed.
    if (!fate) return;
    const path = pathOf(event.state, error);
    deferred.push(() => ({
      ...path,
      ...recordsAfter(error),
      fate,
      mayRecoverLater: false,
      staysClosed: fate === 'closed',
      isReused: fate === 'kept',
      isLastUse: false,
      isFailure: false,
      propagates: false,
      isInCallersTransaction: false,
    }));
  }

  function noteExit(exit: Exit, error: ErrorRecord): void {
    const { state, kind, value, entry } = exit;
    const path = pathOf(state, error);
    const propagates = kind === 'throw' || (errorsIn(interpreter, state, [value]) & error.bit) !== 0;
    const runsAgain = !!behaviourOf(entry).repeats && fates.lifetimes.mayRunAgain(exit, error);
    const isLastUse = deferIsLastUse(context, exit, error, propagates);
    const computeEnding = fates.deferEnding(exit, error);
    deferred.push(() => {
      const { fate, mayRecoverLater = false } = computeEnding();
      return {
        ...path,
        ...recordsAfter(error, exit),
        fate,
        mayRecoverLater,
        staysClosed: fate === 'closed' && (runsAgain || path.hasUnknownCallers),
        isReused: runsAgain && fate === 'kept' && !mayRecoverLater,
        isLastUse: isLastUse(),
        isFailure: kind !== 'return',
        propagates,
        isInCallersTransaction: entry.isInTransaction === true,
      };
    });
  }

  return {
    operation(event) {
      pendingRecords.noteOperation(event);
      if (event.operation !== 'begin') return;
      for (const error of event.state.errors) {
        if (error.table && has(error, Status.Caught)) noteBegin(event, error);
      }
    },
    exit(exit) {
      // A listener that was run in the middle of a path does not end that path.
      if (exit.kind === 'side') return;
      for (const error of exit.state.errors) if (error.table) noteExit(exit, error);
    },
    finish() {
      for (const complete of deferred) outcomes.push(complete());
    },
  };
}
