/* Runs the methods of a client that are no operations, such as `connect()`, `isActive()` and `pause()`. */
import { profileOf } from '../../../clients/index.ts';
import { breaksOnFailedEnd } from '../../../clients/derived-facts.ts';
import { has, Status } from '../../domain/errors.ts';
import { isActive, type Session } from '../../domain/sessions.ts';
import { returning, type Outcome } from '../../domain/state.ts';
import { stops } from '../../domain/stopping-methods.ts';
import { shapeOf, type Shape, type Value } from '../../domain/values.ts';
import { invalidate, caughtErrors, mark } from '../../engine/errors/error-flow.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { isMadeByHandler } from '../../engine/calls/observers.ts';
import { markStopped, STOPPED } from '../../engine/entry-points/second-call.ts';
import { kindOf } from '../api.ts';
import type { Creations } from '../creations.ts';
import { markPaused } from '../consumers/consumers.ts';
import type { ClientCall } from '../events.ts';
import { flushFailures } from './flush.ts';
import {
  deferReadyListener,
  emitReady,
  listenerOf,
  registerHandlers,
  reportFailedDelivery,
} from './listeners.ts';
import { completeByCallback, resultOf } from './completion.ts';
import type { Operations } from '../operations.ts';

export class OtherMethods {
  private readonly interpreter: Interpreter;
  private readonly creations: Creations;
  private readonly operations: Operations;

  constructor(interpreter: Interpreter, creations: Creations, operations: Operations) {
    this.interpreter = interpreter;
    this.creations = creations;
    this.operations = operations;
  }

  /** The result of `transaction.isActive()`. */
  #isActive({ client, producer, invocation: { state, site } }: ClientCall): Value {
    const session = state.sessionOf(producer);
    const hasFailedBegin = state.errors.some(
      (error) => error.producer === producer && error.table?.operation === 'begin',
    );
    if (hasFailedBegin && session?.phase === 'unknown') return this.interpreter.values.constant(false);
    if (!session || session.phase === 'unknown' || session.isEscaped) {
      return this.interpreter.values.term('result', [], { site });
    }
    // A commit or an abort that has failed leaves one of these two phases.
    const isFailedEnd = session.phase === 'committing' || session.phase === 'aborting';
    return this.interpreter.values.constant(
      session.phase === 'open' || (isFailedEnd && !breaksOnFailedEnd(client)),
    );
  }

  /** Whether a producer is connected, if its session shows that. No error disconnects it. */
  #isConnected({ producer, invocation: { state } }: ClientCall): boolean | undefined {
    const session = state.sessionOf(producer);
    const errors = (this.interpreter.previous ?? state.errors).filter((error) => error.producer === producer);
    if (session?.isClosed) {
      // Only an error records a `connect()` after the close, so without one the answer is unknown.
      return errors.length > 0 && !errors.some((error) => has(error, Status.Reconnected)) ? false : undefined;
    }
    // Unknown code that has received a new producer may have connected it.
    if (session?.setup === 'new') return session.isEscaped ? undefined : false;
    return errors.length > 0 || (session && isActive(session)) ? true : undefined;
  }

  /** Connects a producer. With kafkajs, a closed one is open again, and keeps the errors that it had. */
  connect(event: ClientCall, session: Session, callback: Value | undefined): Outcome[] {
    const { client, producer, invocation } = event;
    const { state } = invocation;
    const { initialisedBy, operationsOn } = profileOf(client).behaviour;
    if (session.isClosed && operationsOn === 'handle') {
      state.putSession({ ...session, isClosed: false });
      state.updateErrors((error) =>
        error.producer === producer
          ? { ...error, status: error.status & ~(Status.ClosedOrReplaced | Status.Replaced) }
          : error,
      );
    }
    if (session.setup !== 'new') return this.call(event, callback); // only a first connect advances `setup`
    state.putSession({ ...session, setup: initialisedBy === 'init' ? 'connected' : undefined });
    const outcomes = emitReady(this.interpreter, event).flatMap((ready) =>
      this.call({ ...event, invocation: { ...invocation, state: ready.state } }, callback),
    );
    for (const outcome of outcomes) outcome.state.unfinished = { producer, step: 'connect' };
    return outcomes;
  }

  /** What a method that is no operation does to the transaction, to the consumer or to failed deliveries. */
  #applyEffects(event: ClientCall): void {
    const { interpreter } = this;
    const {
      method,
      producer,
      receiver,
      name,
      invocation: { state },
    } = event;
    if (method.role === 'local-end') {
      const session = state.sessionOf(producer);
      mark(state, caughtErrors(state), Status.Cancelled);
      if (session) state.putSession({ ...session, phase: 'aborted' });
    }

    const isConsumer = kindOf(receiver) === 'consumer' || method.role === 'pause';
    // Stopping a consumer that an error handler has just created leaves the original one running.
    if (isConsumer && stops(name, 'consumer') && !isMadeByHandler(state, receiver.site)) {
      if (name === 'pause') markPaused(interpreter, event.invocation);
      else markStopped(interpreter, event.invocation, state.errors.length > 0); // `isDueToFailure`
    }
    if (isConsumer && name === 'resume') state.marks &= ~STOPPED;

    const onDelivery = state.errors.length === 0 ? listenerOf(event, 'delivery-report') : undefined;
    if (!onDelivery) return;
    const { project } = interpreter;
    const isTransactional = this.creations.hasId(producer) ?? project.mayTransact(project.linted.main);
    if (isTransactional) {
      reportFailedDelivery(interpreter, event, onDelivery, (table) => this.operations.bitOf(table));
    }
  }

  call(event: ClientCall, callback: Value | undefined): Outcome[] {
    const { interpreter } = this;
    const { method, invocation } = event;
    const { state, site, args } = invocation;
    if (method.role === 'is-active') return [returning(state, this.#isActive(event))];
    const isConnected = method.role === 'is-connected' ? this.#isConnected(event) : undefined;
    if (isConnected !== undefined) return [returning(state, interpreter.values.constant(isConnected))];

    const result = resultOf(interpreter, event);
    this.creations.noteResult(event, result);
    this.#applyEffects(event);
    const waiting = deferReadyListener(interpreter, event);
    if (waiting) return waiting;
    registerHandlers(interpreter, event);
    // Each call of a method such as `consume(1)` returns other records.
    if (result.kind === 'term' && result.freshTerms.includes(result)) invalidate(state, result);

    // The function in `consume(listener)` has become an entry point above.
    const isRecordListener = method.record === 'counted' && args.length === 1;
    if (callback && !isRecordListener) {
      const failures = flushFailures(interpreter, event, (table) => this.operations.bitOf(table));
      return completeByCallback(interpreter, callback, [returning(state, result), ...failures], event);
    }
    if (method.style === 'sync' || method.style === 'callback') return [returning(state, result)];
    if (method.returns !== undefined) {
      return [returning(state, interpreter.values.settled(site, false, result))]; // a fulfilled promise
    }
    // The term of an unknown call lets the promise reject, like that of any other library.
    const shape: Shape = { is: 'promise', item: () => shapeOf(result) };
    return [returning(state, interpreter.values.term('call', [], { site, shape }))];
  }
}
