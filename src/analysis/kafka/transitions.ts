/*
 * The transition table: what an operation does to the typestate, and how it can fail. A failing operation
 * gives one state whose error can be any of the operation's variants. A path follows one failure at a time,
 * and in addition the failure of the abort that cleans up after it.
 */
import { profileOf } from '../../clients/index.js';
import { MAY_END } from '../../clients/java-methods.js';
import { joinPayloads, newError } from '../domain/errors.js';
import { hasEnded, type Phase, type Session } from '../domain/sessions.js';
import type { Site } from '../domain/sites.js';
import { returning, throwing, type Outcome, type State } from '../domain/state.js';
import type { Value, Values } from '../domain/values.js';
import { endPath } from '../engine/limits/abandoned-paths.js';
import type { Operation } from '../../taxonomy/index.js';
import { kindOf } from './api.js';
import type { ClientCall, OperationEvent } from './events.js';

/** The phase after a commit or an abort has succeeded, and after it has failed. */
const END_PHASES: Partial<Record<Operation, { readonly success: Phase; readonly failure: Phase }>> = {
  commit: { success: 'committed', failure: 'committing' },
  abort: { success: 'aborted', failure: 'aborting' },
};

/** Whether an operation initialises a closed producer again, and the client then treats it as a new one. */
export const isRenewal = ({ operation, session, client }: OperationEvent): boolean =>
  operation === 'init' && session.isClosed && profileOf(client).behaviour.renewedByReconnect;

/** Whether a call is the `connect()` with which a NestJS client replaces the producer that it has closed. */
export const isRenewalByOwner = ({ name, receiver, producer, invocation }: ClientCall): boolean =>
  name === 'connect' &&
  kindOf(receiver) === 'context' &&
  invocation.state.sessionOf(producer)?.renewal === 'due';

/**
 * Whether an operation may fail on this path. A path has one failure of Kafka at a time, except that an abort
 * can fail after another call has, and a begin can fail repeatedly.
 */
function canFail({ state, operation, session }: OperationEvent): boolean {
  if (operation === 'close' || session.isClosed) return false;
  const earlierFailures = state.errors.filter(
    ({ table }) => table && !(table.operation === operation && operation === 'begin'),
  );
  return operation === 'abort'
    ? earlierFailures.every(({ table }) => table?.operation !== 'abort')
    : earlierFailures.length === 0;
}

const openedSession = (session: Session, handle: Value, begin: Site): Session => ({
  ...session,
  phase: 'open',
  handle,
  begin,
  // A producer that begins without having been connected stays `new`, unless unknown code has had it.
  setup: session.setup === 'new' && !session.isEscaped ? 'new' : undefined,
  end: undefined,
  payloads: [],
  raceLoser: undefined,
  isEscaped: false,
  doubt: undefined,
  isClosed: false,
});

function nextSession(
  { operation, session, site, payload, method, client }: OperationEvent,
  result: 'success' | 'failure',
  handle: Value,
): Session {
  if (operation === 'close') {
    const renewal = method.role === 'discard' ? 'due' : undefined;
    return { ...session, isClosed: true, isEscaped: false, renewal };
  }
  if (operation === 'init') {
    // Java's client cannot be initialised after a close, but a wrapper may then open another one.
    if (session.isClosed && profileOf(client).behaviour.reopensByOwnMethod) {
      return { ...session, isEscaped: true };
    }
    return { ...session, setup: session.setup && result === 'success' ? 'initialised' : undefined };
  }
  if (operation === 'begin') return result === 'success' ? openedSession(session, handle, site) : session;

  const phase = END_PHASES[operation]?.[result];
  if (phase) {
    return { ...session, phase, end: site, raceLoser: undefined, isEscaped: false, doubt: undefined };
  }
  return operation === 'send' && payload
    ? { ...session, payloads: joinPayloads(session.payloads, [payload]) }
    : session;
}

/**
 * Notes the call of a method that Java's client lacks. `connect()` may initialise a new producer or open a
 * closed one again, and `endTransaction()` may end the transaction.
 */
export function noteWrapperMethod(state: State, producer: Value, name: string): void {
  const session = state.sessionOf(producer);
  if (!session) return;
  const isEscaped = session.isEscaped || session.isClosed || MAY_END.test(name);
  state.putSession({ ...session, isEscaped, setup: undefined });
}

function fail(values: Values, event: OperationEvent, state: State, bit: number): Outcome {
  const { operation, call, site, session, payload, producer } = event;
  const sent = operation === 'begin' || operation === 'init' ? [] : session.payloads;
  // The records of a failed send come first.
  const payloads =
    operation === 'send' && payload ? [payload, ...sent.filter((other) => other !== payload)] : sent;
  const begin = operation === 'begin' ? site : session.begin;
  state.putError(newError(bit, producer, { site, call, begin, mask: call.table.all, payloads }));
  state.putSession(nextSession(event, 'failure', session.handle));
  forgetClosed(state, producer);
  return throwing(state, values.term('error', [], { taint: bit }));
}

/** Once another producer is at work, nothing more is to be learned from a closed one. */
function forgetClosed(state: State, current: Value): void {
  const isNeeded = ({ isClosed, producer }: Session): boolean =>
    !isClosed || producer === current || state.errors.some((error) => error.producer === producer);
  if (!state.sessions.every(isNeeded)) state.sessions = state.sessions.filter(isNeeded);
}

/**
 * Runs an operation. `result` is what it returns if it succeeds, and `bit` identifies its error. Without a
 * bit it does not fail.
 */
export function transition(
  values: Values,
  event: OperationEvent,
  result: Value,
  bit: number | undefined,
): Outcome[] {
  const { state, operation, session, client, producer } = event;
  // The client refuses to go on after an end or a failed abort. If unknown code has had the transaction, its
  // phase is not certain.
  const isOver = (hasEnded(session) || session.phase === 'aborting') && !session.isEscaped;
  const needsOpenTransaction = operation === 'send' || operation === 'sendOffsets' || operation === 'commit';
  if (isOver && needsOpenTransaction) return endPath(event.interpreter, event, 'refused');

  forgetClosed(state, producer);
  const failure = bit !== undefined && canFail(event) ? [fail(values, event, state.fork(), bit)] : [];
  const handle = profileOf(client).behaviour.operationsOn === 'handle' ? result : producer;
  state.putSession(nextSession(event, 'success', handle));
  return [returning(state, result), ...failure];
}
