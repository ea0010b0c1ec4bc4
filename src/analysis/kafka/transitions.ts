/*
 * The transition table: what an operation does to the typestate, and how it can fail. A failing operation
 * gives one state whose error can be any of the operation's variants. A path follows one failure at a time,
 * and in addition the failure of the abort that cleans up after it.
 */
import { profileOf } from '../../clients/index.ts';
import { MAY_END } from '../../clients/java-methods.ts';
import type { AbortProof } from '../../clients/profile.ts';
import { has, joinPayloads, newError, Status, withStatus, type ErrorRecord } from '../domain/errors.ts';
import { hasEnded, type Phase, type Session } from '../domain/sessions.ts';
import { isWithin, type Site } from '../domain/sites.ts';
import { returning, throwing, type Outcome, type State } from '../domain/state.ts';
import type { Value, Values } from '../domain/values.ts';
import { endPath } from '../engine/limits/abandoned-paths.ts';
import type { Operation } from '../../taxonomy/index.ts';
import { kindOf } from './api.ts';
import { isAbortAlwaysRefused } from './errors/effects.ts';
import type { ClientCall, OperationEvent } from './events.ts';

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
  const handler = operation === 'abort' ? state.errors[0]?.origins[0]?.handler : undefined;
  const raisedIn = handler && isWithin(site, handler) ? handler : undefined;
  state.putError(newError(bit, producer, { site, call, begin, mask: call.table.all, payloads, raisedIn }));
  state.putSession(nextSession(event, 'failure', session.handle));
  forgetClosed(state, producer);
  return throwing(state, values.term('error', [], { taint: bit }));
}

const STATUS_OF_PROOF: Readonly<Record<AbortProof, number>> = {
  'not-fenced': Status.NotFenced,
  'not-committed': Status.NotCommitted,
  usable: Status.Usable,
};

/** Whether an error is that of an earlier call in the transaction that is being aborted. */
const isEndedByAbort = (error: ErrorRecord, { producer }: OperationEvent): boolean =>
  error.producer === producer &&
  error.table !== undefined &&
  error.table.operation !== 'abort' &&
  !has(error, Status.Restarted);

/**
 * Notes on a path's errors what the success of an abort shows about them. Returns false if the abort cannot
 * succeed. Programs rely on this to learn whether their producer still works:
 *
 *   catch (error) { await tx.abort().catch(() => process.exit(1)); throw error; }
 */
function noteSuccessfulAbort(event: OperationEvent): boolean {
  const { state, client } = event;
  const ended = state.errors.filter((error) => isEndedByAbort(error, event));
  if (ended.some(isAbortAlwaysRefused)) return false;

  const proofs = profileOf(client).behaviour.abortProves;
  const status = proofs.reduce((all, proof) => all | STATUS_OF_PROOF[proof], 0);
  state.updateErrors((error) => (ended.includes(error) ? withStatus(error, status) : error));
  return true;
}

/** Whether a program can rely on the outcome of an abort, so that a path on which it fails is needed. */
export const isAbortDecisive = ({ state, client }: OperationEvent): boolean =>
  profileOf(client).behaviour.abortProves.includes('usable') ||
  state.errors.some(({ table }) => table?.operation === 'commit');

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
  // If an abort's failure has no path of its own, as in a runner, one path stands for both outcomes.
  const isOutcomeKnown = operation === 'abort' && (failure.length > 0 || !isAbortDecisive(event));
  if (isOutcomeKnown && !noteSuccessfulAbort(event)) return failure;

  const handle = profileOf(client).behaviour.operationsOn === 'handle' ? result : producer;
  state.putSession(nextSession(event, 'success', handle));
  return [returning(state, result), ...failure];
}
