/*
 * Tells whether the next transaction gets a working producer after a handler has closed or replaced the
 * failed one. half-recovery.ts reports the defects, unless producer-uses.ts has seen a path complete the
 * recovery.
 */
import { profileOf } from '../../../../clients/index.ts';
import { has, Status, variantsOf, type ErrorRecord } from '../../../domain/errors.ts';
import { isUninitialised } from '../../../domain/sessions.ts';
import { isWithin } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { behaviourOf } from '../../../engine/entry-points/entry-kinds.ts';
import type { Exit, Interpreter } from '../../../engine/interpreter.ts';
import { keepsOwnClosedProducer, STOPPED } from '../../../engine/entry-points/second-call.ts';
import { unknownLocalVariants } from '../../../kafka/errors/effects.ts';
import type { OperationEvent } from '../../../kafka/events.ts';
import { isRenewal } from '../../../kafka/transitions.ts';

/**
 * - `closed`: the failed producer is closed, and used again.
 * - `reconnected`: it is connected again, which does not make it a new one.
 * - `stale`: it has been replaced, but the code still uses the old one.
 * - `unconnected`: the new producer has not been connected.
 * - `uninitialised`: the new producer has not had its `initTransactions()`.
 */
export type Defect = 'closed' | 'reconnected' | 'stale' | 'unconnected' | 'uninitialised';

/** The step of its set-up that a new producer lacks. */
function missingStepOf({ session, client }: OperationEvent): Defect | undefined {
  if (session.isEscaped) return undefined; // a library's `await setUp(producer)` may connect it
  const { needsConnect, initialisedBy } = profileOf(client).behaviour;
  if (needsConnect && session.setup === 'new') return 'unconnected';
  return initialisedBy === 'init' && isUninitialised(session) ? 'uninitialised' : undefined;
}

/** Why the producer of a begin does not work after the recovery from an error. Undefined if it may work. */
export function defectAt(event: OperationEvent, error: ErrorRecord): Defect | undefined {
  const { producer, session, client } = event;
  if (producer !== error.producer) return missingStepOf(event);
  // With the Java client's API, unknown code may undo a close (`isEscaped`): a wrapper may open another
  // producer in the `connect()` that follows its `close()`.
  if (profileOf(client).behaviour.reopensByOwnMethod && session.isEscaped) return undefined;
  if (has(error, Status.Replaced)) return 'stale';
  return has(error, Status.Reconnected) || !session.isClosed ? 'reconnected' : 'closed';
}

/**
 * Whether a path has asked its loop to stop, so that the next begin may never run. It has called something
 * like `controller.abort()`, or settled a promise from outside the loop, as `stopped.resolve()` does.
 */
function hasAskedToStop({ marks, heap }: State, { loop }: ErrorRecord): boolean {
  if (marks & STOPPED) return true;
  if (!loop) return false;
  for (const [address, { kind, items }] of heap) {
    const isSettled = kind === 'deferred' && items.length > 0;
    if (isSettled && address.kind === 'object' && !isWithin(address.site, loop)) return true;
  }
  return false;
}

/** Whether this may be the error with which a closed producer refuses its next transaction. */
export function mayBeRefusal(error: ErrorRecord): boolean {
  const { table } = error;
  if (!table) return false;
  // Some clients notice that they are not connected only at the first send.
  const refused = profileOf(table.client).behaviour.needsConnect === 'send' ? 'send' : 'begin';
  return table.operation === refused && (variantsOf(error) & unknownLocalVariants(table)) !== 0n;
}

/** Whether an operation after a close or a replacement gets a producer that works, or will never run. */
export function completesRecovery(event: OperationEvent, error: ErrorRecord): boolean {
  // The begin inside `runner.run(work)` is not the program's own recovery.
  if (event.runner || !has(error, Status.ClosedOrReplaced)) return false;
  if (event.operation !== 'begin') return isRenewal(event); // some clients are as new after a reconnect
  return !defectAt(event, error) || hasAskedToStop(event.state, error);
}

/**
 * Whether a path ends so that it needs no other producer. `await producer.disconnect(); throw error;` is a
 * way to stop a consumer or a script. In a route or a job it stops nothing: the next one is run all the same.
 */
export function isGivingUp(
  interpreter: Interpreter,
  { kind, entry, state }: Exit,
  error: ErrorRecord,
): boolean {
  if (kind !== 'throw') return kind !== 'return'; // the process exits, or a listener ends
  const { ignoresThrow, runsOnce } = behaviourOf(entry);
  const meansToGoOn =
    has(error, Status.Replaced | Status.Reconnected | Status.Usable) ||
    (!runsOnce && keepsOwnClosedProducer(interpreter, state, error));
  return !ignoresThrow && !meansToGoOn;
}
