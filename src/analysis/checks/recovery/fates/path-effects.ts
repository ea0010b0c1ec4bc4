/*
 * Tells what a single path has done about its error: its calls, its events, and a close or a replacement.
 * fates.ts combines these answers with those about other paths. A reaction is an effect that only a failure
 * leads to: an unknown call, a shared write or a returned value.
 */
import { has, Status, type ErrorRecord, type ErrorOrigin, type Reaction } from '../../../domain/errors.ts';
import { contentsOf } from '../../../domain/heap.ts';
import { sharedAddresses } from '../../../domain/reachability.ts';
import type { Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { constantTextOf, isNullish, ownersOf, untyped, fieldNameOf } from '../../../domain/values.ts';
import { observersOf } from '../../../engine/calls/observers.ts';
import { emissionAt, isRecoveredByListener } from '../../../engine/calls/recovering-listeners.ts';
import { isOnRequest } from '../../../engine/entry-points/invoke.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import { reactionsTo } from '../../../engine/errors/reactions.ts';
import { mayBeTested } from '../../../ir/uses.ts';
import { listenersOf } from '../../../models/events.ts';
import { silenceReasonAt, type SilenceReason } from '../../silence-reason.ts';
import { waitersOf } from '../../../models/promises.ts';

/**
 * A call of unknown code in reaction to an error, which may end the process. A call on the request,
 * such as `response.sendStatus(503)` or `next(error)`, only answers it.
 */
export const possibleExitAfter = (interpreter: Interpreter, origin: ErrorOrigin): Site | undefined =>
  reactionsTo(interpreter, origin).find(
    ({ kind, callee }) => kind === 'call' && !isOnRequest(callee, origin.site),
  )?.site;

/**
 * A call of an unknown method, in reaction to an error, on the producer or an object that holds it:
 * `kafka.reset()` after `kafka.producer.send(record)` has failed.
 */
export function holderCallsAfter(
  interpreter: Interpreter,
  { producer }: ErrorRecord,
  origin: ErrorOrigin,
): Reaction[] {
  const holders = [producer, ...ownersOf(untyped(producer))];
  return reactionsTo(interpreter, origin).filter(({ callee }) => {
    if (!callee || fieldNameOf(callee) === undefined) return false;
    const [, receiver] = ownersOf(callee); // `kafka` in `kafka.reset`
    return receiver !== undefined && holders.includes(receiver);
  });
}

/**
 * The events that are emitted in reaction to an error, if the program has listeners. One of those may replace
 * the producer or end the process. Settling a promise that other code awaits is such an event too.
 */
export function eventsAfter(interpreter: Interpreter, origin: ErrorOrigin): Reaction[] {
  // `listenersOf` is the stand-in callee of every `emit()`, and `waitersOf` that of settling such a promise.
  // An event counts if a module has any listener, or if a search of the other files finds one that recovers.
  const isHeard = ({ site, value }: Reaction): boolean =>
    interpreter.project.mayHaveListeners() ||
    isRecoveredByListener(interpreter, emissionAt(site, 'emit', constantTextOf(value)));
  return reactionsTo(interpreter, origin).filter(
    (reaction) =>
      reaction.callee === waitersOf(interpreter) ||
      (reaction.callee === listenersOf(interpreter) && isHeard(reaction)),
  );
}

/** Whether some code may test what a write has stored. */
export const isWriteTested = ({ project }: Interpreter, { at }: Site): boolean =>
  mayBeTested(at, project.moduleOf(at.file)?.functions ?? []);

/**
 * Whether a shared variable or field that the path has written is null or undefined, as after
 * `this.producer = null` in code that creates its producer on demand.
 */
const hasClearedShared = (state: State): boolean =>
  sharedAddresses(state).some((address) => contentsOf(state.heap.get(address)).some(isNullish));

/**
 * Whether a path has replaced the producer of an error, or only closed it. The difference matters because
 * reconnecting a closed producer does not make it a new one.
 */
export function recoveryOf(state: State, error: ErrorRecord): 'closed' | 'replaced' | undefined {
  if (!has(error, Status.ClosedOrReplaced)) return undefined;
  if (has(error, Status.Replaced)) return 'replaced';
  // A close together with `this.producer = null` makes the next call create a new producer.
  return state.sessionOf(error.producer)?.isClosed && !hasClearedShared(state) ? 'closed' : 'replaced';
}

/** How a reaction may tell other code of a failure. The reason points to that code if it is known. */
export function silenceReasonFor(
  interpreter: Interpreter,
  origin: ErrorOrigin,
  reaction: Reaction | undefined,
): SilenceReason | undefined {
  if (!reaction) return undefined;
  const { kind, site, callee } = reaction;
  const observer = observersOf(interpreter).get(site); // the reader of a write, or the listener of an event
  // The result of an entry point has no place of its own.
  if (kind === 'result') return silenceReasonAt(origin.handler ?? origin.site, 'result');
  if (kind === 'store') return silenceReasonAt(observer, 'reader') ?? silenceReasonAt(site, 'shared-write');
  if (callee === waitersOf(interpreter)) return silenceReasonAt(site, 'waiter');
  if (isOnRequest(callee, origin.site)) return silenceReasonAt(site, 'answer');
  if (callee !== listenersOf(interpreter)) return silenceReasonAt(site, 'unknown-code');
  return silenceReasonAt(observer, 'listener') ?? silenceReasonAt(site, 'event');
}
