/* Runs an operation, such as a send or a commit: tells the checks, and forks the path on which it fails. */
import { onceByKey } from '../../support/memoize.ts';
import { profileOf, typeOf, type CallStyle, type ClientId } from '../../clients/index.ts';
import { newError, type OperationCall } from '../domain/errors.ts';
import { isActive, newSession, type Session } from '../domain/sessions.ts';
import type { Site } from '../domain/sites.ts';
import { returning, type Outcome, type State } from '../domain/state.ts';
import { shapeOf, type Value } from '../domain/values.ts';
import { variantTable, type VariantTable } from '../domain/variants.ts';
import { errorsWhere, markReplaced } from '../engine/errors/error-flow.ts';
import {
  shouldExploreFailure,
  isKnownContinuation,
  noteContinuation,
} from '../engine/limits/later-failures.ts';
import type { Invocation, Interpreter } from '../engine/interpreter.ts';
import { clearSettledPromises } from '../engine/self-clearing-promises.ts';
import { mayHaveRelease } from '../project/installed/releases.ts';
import type { Operation } from '../../taxonomy/index.ts';
import { kindOf } from './api.ts';
import type { Creations } from './creations.ts';
import type { ClientCall, Observer, OperationEvent } from './events.ts';
import { isOutsideSend } from './recognition/outside-sends.ts';
import { payloadOf } from './records/records.ts';
import { destinationOf } from './records/topics.ts';
import { isListed } from './errors/effects.ts';
import { advanceErrors } from './errors/error-relations.ts';
import { isAbortDecisive, isRenewal, transition } from './transitions.ts';
import { resultOf } from './calls/completion.ts';

export const errorBitsOf = (state: State, producer: Value): number =>
  errorsWhere(state, (error) => error.producer === producer);

export class Operations {
  readonly #bits = new Map<VariantTable, number>();
  readonly #sends = new Set<Site>();
  /** The operations that paths without a failure have reached, each with a producer that it had there. */
  readonly #onSuccessPath = new Map<Site, Value>();
  /** The last operation's table. An error of the application has none, so its tests use this one's client. */
  lastTable: VariantTable | undefined;

  private readonly interpreter: Interpreter;
  private readonly observer: Required<Observer>;
  private readonly creations: Creations;

  constructor(interpreter: Interpreter, observer: Required<Observer>, creations: Creations) {
    this.interpreter = interpreter;
    this.observer = observer;
    this.creations = creations;
  }

  /** The ranges of a client's releases that the linted file cannot have. */
  readonly #excludedReleases = onceByKey((client: ClientId): readonly string[] => {
    const { releases } = profileOf(client);
    const { file } = this.interpreter.project.linted;
    return releases?.ranges.filter((range) => !mayHaveRelease(file, releases.package, range)) ?? [];
  });

  /**
   * The taint bit of the errors that an operation raises. Each table of variants gets the next one. The
   * lowest bit is that of the application's errors, and a 32-bit mask leaves 30 others, so a 31st table
   * shares a bit.
   */
  bitOf(table: VariantTable): number {
    return this.#bits.getOrInsert(table, 2 << (this.#bits.size % 30));
  }

  #sessionOf({ client, producer, receiver, method, invocation: { state } }: ClientCall): Session {
    const known = state.sessionOf(producer);
    // The receiver is an earlier transaction, as in `first.abort()` after `second = producer.transaction()`.
    // Only a handle that a begin has returned (a `resource`) can be told from the current one. A close
    // concerns the whole producer, whichever handle gets it.
    const isOtherHandle =
      known &&
      kindOf(receiver) === 'transaction' &&
      known.handle !== receiver &&
      receiver.op === 'resource' &&
      method.operation !== 'close';
    if (known && !isOtherHandle) return known;
    const isOpen =
      receiver.shape?.is === 'client' &&
      (receiver.shape.isInTransaction === true || kindOf(receiver) === 'transaction');
    return { ...newSession(client, producer, receiver), phase: isOpen ? 'open' : 'unknown' };
  }

  /**
   * Whether an operation's failure can be skipped, because its transaction is imported and was checked in its
   * own file. That requires that the failure tells the caller nothing: the imported code does not await the
   * call, or it is an abort that only cleans up after another error.
   */
  #isFailureCheckedElsewhere(event: OperationEvent): boolean {
    const { state, operation, invocation, call } = event;
    const { frame } = invocation;
    // In `if (!isAbortable(error)) throw error; await tx.abort(); return false;`, the abort is no clean-up.
    const followsAnyError = state.errors.some(({ origins }) => !origins.every(isListed));
    const isCleanUp = operation === 'abort' && followsAnyError && !isAbortDecisive(event);
    const cannotReachCaller =
      frame?.codeKind === 'unawaited' ||
      (frame?.codeKind === 'imported' && isCleanUp && !this.interpreter.isMapping);
    return cannotReachCaller && call.begin !== undefined && this.interpreter.hasContract(call.begin);
  }

  /**
   * Whether a handler has replaced the producer, and the same call now runs on the new one. That fails in the
   * same ways as the first did.
   */
  #isOnReplacement({ site, producer, state }: OperationEvent): boolean {
    const original = this.#onSuccessPath.get(site);
    const isOtherProducer = original !== undefined && original !== producer;
    return isOtherProducer && state.hasCaught && !state.errors.some((error) => error.producer === producer);
  }

  /** Whether a path on which an operation fails can show anything that no other path does. */
  #isFailureNew(event: OperationEvent): boolean {
    // A runner handles the failure of its own abort.
    if (event.runner && event.operation === 'abort') return false;
    return !this.#isFailureCheckedElsewhere(event) && !this.#isOnReplacement(event);
  }

  /** Adds to a call what the checks need to know of its operation. */
  #describe(event: ClientCall, operation: Operation, style: CallStyle): OperationEvent {
    const { interpreter } = this;
    const { client, producer, invocation } = event;
    const { state, site } = invocation;
    const session = this.#sessionOf(event);
    const table = (this.lastTable = variantTable(client, operation, style, this.#excludedReleases(client)));
    const payload = operation === 'send' ? payloadOf(interpreter.values, event) : undefined;
    const call: OperationCall = {
      site,
      table,
      method: event.runner ? 'run' : event.name,
      producer,
      begin: operation === 'begin' ? site : session.begin,
      isOutside: isOutsideSend(event.method),
      payload,
      destination: payload && destinationOf(interpreter, invocation),
    };
    if (payload) this.#sends.add(site);
    return {
      interpreter,
      operation,
      state,
      site,
      call,
      session,
      payload,
      sends: this.#sends,
      isOnSuccessPath: this.#onSuccessPath.has(site),
      // Last, because V8 is slow to add properties to a copy.
      ...event,
    };
  }

  run(
    clientCall: ClientCall,
    operation: Operation,
    style: CallStyle,
  ): { call: OperationCall; outcomes: Outcome[] } {
    const event = this.#describe(clientCall, operation, style);
    // Nothing fails in a second call (`previous` is then set), or in code that is run only for its values.
    const canFail = !this.interpreter.previous && !this.interpreter.isValuesOnly;
    const outcomes = canFail ? this.#runWithFailure(event, style) : this.#runWithoutFailure(event);
    return { call: event.call, outcomes };
  }

  #runWithoutFailure(event: OperationEvent): Outcome[] {
    const { interpreter } = this;
    if (interpreter.previous) {
      this.observer.nextCall(event, interpreter.previous);
      // A second call ends at its first begin.
      if (event.operation === 'begin') return [];
    }
    return transition(interpreter.values, event, resultOf(interpreter, event), undefined);
  }

  #runWithFailure(event: OperationEvent, style: CallStyle): Outcome[] {
    const { interpreter } = this;
    const { operation, producer, state, site, call } = event;
    if (operation === 'begin' || isActive(event.session)) interpreter.grantSteps(call);
    if (operation === 'begin') clearSettledPromises(interpreter, state);

    this.observer.operation(event);
    if (state.isOnSuccessPath) this.#onSuccessPath.set(site, producer);
    if (isRenewal(event)) markReplaced(interpreter, state, errorBitsOf(state, producer), site);

    const { errors } = state;
    const abandoned = advanceErrors(event);
    for (const error of abandoned) this.observer.abandoned(state, error, errors);
    // In a costly loop, one path that has left its errors behind stands for the others in the same state.
    if (errors.length > 0 && isKnownContinuation(interpreter, state, site)) return [];
    noteContinuation(interpreter, state, site, abandoned);

    if (operation !== 'close' && style !== 'sync') state.last = call;
    const result = resultOf(interpreter, event);
    const mayFail = this.#isFailureNew(event) && shouldExploreFailure(interpreter, state, site, call.table);
    const outcomes = transition(
      interpreter.values,
      event,
      result,
      mayFail ? this.bitOf(call.table) : undefined,
    );
    if (operation === 'close') this.#forgetPlainProducer(event);

    this.#announceFailures(outcomes);
    return outcomes;
  }

  #announceFailures(outcomes: readonly Outcome[]): void {
    for (const { state, isThrow } of outcomes) {
      const error = isThrow ? state.errors.at(-1) : undefined;
      if (error) this.observer.raised(state, error);
    }
  }

  /** The session of a closed producer without transactions would only keep paths from being joined. */
  #forgetPlainProducer({ state, session, producer }: OperationEvent): void {
    const isPlain = session.phase === 'unknown' && this.creations.hasId(producer) === false;
    if (isPlain && errorBitsOf(state, producer) === 0) {
      state.sessions = state.sessions.filter((other) => other.producer !== producer);
    }
  }

  /**
   * The path on which unknown code, as in `await write(transaction)`, rejects because a send has failed. It
   * is not known that the code sends at all, so the checks see only the failure and no operation.
   */
  failInSend({ state, site, args, code, frame }: Invocation): Outcome[] {
    const { interpreter } = this;
    const session = state.sessions.find(({ phase, handle }) => phase === 'open' && args.includes(handle));
    const shape = shapeOf(session?.handle);
    const isResultUsed = code && (code.isAwaited || !code.isDiscarded);
    // Unknown code is taken to send only if it gets an open transaction, its caller uses the result, and the
    // path has no error yet.
    if (!session || shape?.is !== 'client' || !isResultUsed || state.errors.length > 0) return [];
    // Nothing fails in a second call, in code that is run only for its values, or in unawaited imported code.
    if (interpreter.previous || interpreter.isValuesOnly || frame?.codeKind === 'unawaited') return [];

    const send = Object.values(typeOf(shape.client, shape.type).members).find(
      (member) => member.is === 'method' && member.operation === 'send',
    );
    if (send?.is !== 'method') return [];
    const { producer, begin } = session;
    const table = variantTable(shape.client, 'send', send.style === 'either' ? 'promise' : send.style);
    const call = { site, table, producer, begin };
    const bit = this.bitOf(table);
    const failed = state.fork();
    failed.putError(newError(bit, producer, { site, call, begin, mask: table.all, payloads: [] }));
    failed.putSession({ ...session, isEscaped: true });
    const error = interpreter.values.term('error', [], { taint: bit });
    return [returning(failed, interpreter.values.settled(site, true, error))]; // a rejected promise
  }
}
