/* Takes each call of a client's method, and runs it as an operation of a transaction or as another method. */
import { profileOf, type ClientId } from '../../../clients/index.ts';
import type { MethodMember } from '../../../clients/profile.ts';
import { Status } from '../../domain/errors.ts';
import { newSession } from '../../domain/sessions.ts';
import { returning, type Outcome } from '../../domain/state.ts';
import type { Term, Value } from '../../domain/values.ts';
import { mark, markReplaced } from '../../engine/errors/error-flow.ts';
import { endPath } from '../../engine/limits/abandoned-paths.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { toPromise } from '../../engine/promises.ts';
import { isModelCode } from '../../project/project.ts';
import { mayUseOnProducer } from '../../selection/relevance.ts';
import type { Creations } from '../creations.ts';
import type { Operation } from '../../../taxonomy/index.ts';
import type { ClientCall, Observer } from '../events.ts';
import { isMeantAsTransactional, isOutsideSend } from '../recognition/outside-sends.ts';
import { completeJavaSend } from './send-callbacks.ts';
import { isRenewalByOwner } from '../transitions.ts';
import { callbackOf, completeByCallback, hasIgnoredCallback, styleOf } from './completion.ts';
import { errorBitsOf, Operations } from '../operations.ts';
import { OtherMethods } from './other-methods.ts';

/** A call on a producer that is not in the source: the runner or a wrapper makes it. */
export function impliedCall(
  client: ClientId,
  producer: Term,
  parts: Required<Pick<MethodMember, 'operation' | 'style' | 'returns'>>,
  invocation: Invocation,
): ClientCall {
  const method = { is: 'method', ...parts } as const;
  return {
    client,
    type: 'producer',
    name: parts.operation,
    receiver: producer,
    producer,
    method,
    invocation,
  };
}

export class ClientCalls {
  readonly operations: Operations;
  readonly #others: OtherMethods;

  private readonly interpreter: Interpreter;
  private readonly observer: Required<Observer>;
  private readonly creations: Creations;
  /** The clients of the wrappers in the settings. An init with one of them is taken to be transactional. */
  private readonly wrapped: readonly ClientCall['client'][];

  constructor(
    interpreter: Interpreter,
    observer: Required<Observer>,
    creations: Creations,
    wrapped: readonly ClientCall['client'][],
  ) {
    this.interpreter = interpreter;
    this.observer = observer;
    this.creations = creations;
    this.wrapped = wrapped;
    this.operations = new Operations(interpreter, observer, creations);
    this.#others = new OtherMethods(interpreter, creations, this.operations);
  }

  /**
   * Whether an operation belongs to a transactional producer. That is in question only for a send and for an
   * init, because a plain producer has those too.
   */
  #isTransactional(event: ClientCall): boolean {
    const { method, producer, receiver, client } = event;
    const { state } = event.invocation;
    if (method.operation !== 'send' && method.operation !== 'init') return true;
    if (isOutsideSend(method)) {
      return this.creations.hasId(producer) === true && isMeantAsTransactional(this.interpreter, event);
    }

    const { behaviour, transactional } = profileOf(client);
    // With a transaction handle, `producer.send()` was decided above, so a send is `transaction.send()`.
    if (behaviour.operationsOn === 'handle') return method.operation === 'send';
    // `producer.initTransactions()`
    if (method.operation === 'init' && behaviour.initialisedBy === 'init') return true;

    const hasRunTransaction = (state.sessionOf(producer)?.phase ?? 'unknown') !== 'unknown';
    const isTypedAsTransaction = receiver.shape?.is === 'client' && receiver.shape.isInTransaction;
    if (hasRunTransaction || isTypedAsTransaction || transactional.isAlways) return true;

    const hasId = this.creations.hasId(producer);
    if (hasId !== undefined) return hasId; // the settings show whether it has a transactional id
    if (method.operation === 'init' && this.wrapped.includes(client)) return true;
    return this.#isUsedForTransactions(event);
  }

  /** Whether the linted file may call a method such as `beginTransaction()` on the same producer. */
  #isUsedForTransactions({ client, invocation: { code, frame } }: ClientCall): boolean {
    // That the linted file has transactions says nothing about the producers of its imports.
    if (frame?.codeKind === 'imported') return false;
    return Object.entries(profileOf(client).types['producer']?.members ?? {}).some(
      ([name, member]) =>
        member.is === 'method' &&
        (member.operation === 'begin' || name.endsWith('Transaction')) &&
        mayUseOnProducer(this.interpreter.project.linted, name, code?.path.at(-2)),
    );
  }

  call(event: ClientCall): Outcome[] {
    const { client, method, producer } = event;
    const { state, site } = event.invocation;
    this.observer.called(event);
    const callback = callbackOf(event);

    if (isRenewalByOwner(event)) {
      markReplaced(this.interpreter, state, errorBitsOf(state, producer), site);
      state.putSession({ ...newSession(client, producer, producer), renewal: 'done' });
    }
    const sessionToConnect = event.name === 'connect' ? state.sessionOf(producer) : undefined;
    if (sessionToConnect?.isClosed) mark(state, errorBitsOf(state, producer), Status.Reconnected);

    const { operation } = method;
    if (operation !== undefined && operation !== 'create' && this.#isTransactional(event)) {
      return this.#callOperation(event, operation, callback);
    }
    return sessionToConnect
      ? this.#others.connect(event, sessionToConnect, callback)
      : this.#others.call(event, callback);
  }

  /** Runs an operation, and delivers its outcomes in the style of the call. */
  #callOperation(event: ClientCall, operation: Operation, callback: Value | undefined): Outcome[] {
    const { interpreter } = this;
    const { invocation } = event;
    const { state, site } = invocation;
    const last = invocation.args.at(-1);
    if (
      operation === 'send' &&
      profileOf(event.client).behaviour.sendTakesCallback &&
      last?.kind === 'closure'
    ) {
      const sent = this.operations.run(event, 'send', 'callback');
      return completeJavaSend(interpreter, last, invocation, sent.outcomes);
    }
    if (hasIgnoredCallback(event)) return endPath(interpreter, invocation, 'refused');

    const style = styleOf(interpreter, event);
    const lastOperation = state.last;
    const { call, outcomes } = this.operations.run(event, operation, style);
    if (callback) {
      const after = completeByCallback(interpreter, callback, outcomes, event);
      // Code after the call runs before it has completed. For a promisified begin, its promise tracks that.
      if (operation === 'init' || (operation === 'begin' && !isModelCode(site.at))) {
        for (const outcome of after) outcome.state.unfinished = { producer: event.producer, step: operation };
      }
      return after;
    }
    if (style === 'sync') return outcomes;
    // The call passes no callback, so its error reaches nobody.
    if (style === 'callback') return outcomes.filter(({ isThrow }) => !isThrow);
    return outcomes.map((outcome) => {
      // The operation becomes the path's last one only when its promise is awaited.
      outcome.state.last = lastOperation;
      return returning(
        outcome.state,
        toPromise(interpreter, outcome, site, operation === 'close' ? undefined : call),
      );
    });
  }
}
