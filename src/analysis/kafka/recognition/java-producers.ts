/*
 * Follows a producer with the Java client's API from the call that creates it:
 *
 *   const producer = new KafkaProducer(settings);
 *   const producer = await kafka.createProducer(settings);
 *
 * The code behind such a call is unknown, so only the later use of its result shows that it is a producer.
 * One run finds those calls. In the next they give a client's value, like kafkajs's `kafka.producer()`.
 */
import { newSession } from '../../domain/sessions.ts';
import type { Site } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import {
  creationSiteOf,
  fieldNameOf,
  untyped,
  type Shape,
  type Term,
  type Value,
} from '../../domain/values.ts';
import { callUnknown } from '../../engine/calls/unknown-calls.ts';
import { errorsWhere, markReplaced, throwApplicationError } from '../../engine/errors/error-flow.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { mayThrow } from '../../engine/promises.ts';
import type { Location } from '../../ir/instructions.ts';
import { looksLikeFactory } from '../../name-guesses/clients.ts';
import { creationBy } from '../creations.ts';
import type { Observer } from '../events.ts';
import { hasIdArgument } from './evidence.ts';
import type { Assumptions } from './inference.ts';

export const JAVA_PRODUCER = { is: 'client', client: 'kip-1050', type: 'producer' } satisfies Shape;

/** The assumption about a call that creates a producer. */
const FACTORY: Shape = { is: 'function', returns: () => JAVA_PRODUCER };

/**
 * Whether a call seems to make a new object: it has `new`, a name such as `createProducer`, or settings with
 * a transactional id, as in `connect({ transactionalId })`. `getProducer(name)` may return a shared one.
 */
const seemsToCreate = (callee: Term, call: Invocation): boolean =>
  call.isNew === true ||
  looksLikeFactory(fieldNameOf(callee) ?? call.code?.path.at(-1) ?? '') ||
  hasIdArgument(call);

/**
 * Whether a creation replaces a producer: the same call runs again, or the same line does after a close. Any
 * other may make a producer for dead letters.
 */
function isReplacedAt(site: Site, producer: Value, { sessions }: State): boolean {
  const creation = creationSiteOf(producer);
  return creation === site || (creation?.at === site.at && sessions.some(({ isClosed }) => isClosed));
}

export class JavaProducers {
  /** The calls of each unknown class or factory, whatever it makes. */
  readonly #calls = new Map<Value, Set<Location>>();
  /** The class or the factory of each producer that this run has created. */
  readonly #factories = new Map<Value, Value>();
  /** The classes and factories that have made a producer. */
  readonly #knownFactories = new Set<Value>();
  /** Those whose producers the program initialises. A wrapper may do that by itself. */
  readonly #factoriesWithInit = new Set<Value | undefined>();

  private readonly interpreter: Interpreter;
  private readonly observer: Required<Observer>;
  private readonly assumed: Assumptions;

  /** @param assumed - The assumptions that an earlier run has inferred. */
  constructor(interpreter: Interpreter, observer: Required<Observer>, assumed: Assumptions) {
    this.interpreter = interpreter;
    this.observer = observer;
    this.assumed = assumed;
  }

  /**
   * Starts the session of a producer, and returns its value.
   *
   * @param made - The unknown value that the call has returned.
   */
  create(made: Value, factory: Value, call: Invocation): Term {
    const { interpreter } = this;
    const { state, site, args } = call;
    const { client } = JAVA_PRODUCER;
    const producer = interpreter.values.term('typed', [made], { shape: JAVA_PRODUCER, site });
    this.#factories.set(producer, factory);
    this.#knownFactories.add(factory);

    const previous = state.sessionOf(producer);
    const setup = this.#factoriesWithInit.has(factory) ? 'new' : undefined;
    state.putSession({ ...newSession(client, producer, producer), setup });
    const replaced = errorsWhere(state, (error) => isReplacedAt(site, error.producer, state));
    markReplaced(interpreter, state, replaced, site);

    const settings = args.slice(0, 1);
    this.observer.created({ ...creationBy(call, producer), client, previous, settings, path: [] });
    return producer;
  }

  noteInit(producer: Value): void {
    this.#factoriesWithInit.add(this.#factories.get(producer));
  }

  /** Calls unknown code, if it creates a producer. Undefined for any other call. */
  callFactory(callee: Term, call: Invocation): Outcome[] | undefined {
    const { interpreter } = this;
    if (!seemsToCreate(callee, call) || interpreter.isLazy(callee)) return undefined;
    // The earlier run had no client errors, so it has not seen a handler make a replacement.
    const isFactory = this.assumed.get(call.site.at) === FACTORY || this.#knownFactories.has(callee);
    if (!isFactory) {
      this.#calls.getOrInsert(callee, new Set()).add(call.site.at);
      return undefined;
    }

    return callUnknown(interpreter, callee, call, false).flatMap((outcome) => {
      const { state, value, isThrow } = outcome;
      if (isThrow || value.kind !== 'term') return [outcome];
      // The producer stands for its promise too, so the `await` that follows cannot reject.
      const mayReject = call.code?.isAwaited === true && mayThrow(interpreter, state, call);
      const failures = mayReject ? [throwApplicationError(interpreter, state.fork(), call.site)] : [];
      return [returning(state, this.create(value, callee, { ...call, state })), ...failures];
    });
  }

  /** For the value of `await create(settings)` or `new Producer(settings)`, the function or the class. */
  #factoryOf(value: Value | undefined): Value | undefined {
    const result = value && untyped(value);
    if (result?.kind !== 'term') return undefined;
    if (result.op === 'await') return this.#factoryOf(this.interpreter.awaited.get(result));
    if (result.op !== 'call' && result.op !== 'new') return undefined;
    // A result with an identity of its own is a term with a site, around the call itself.
    return result.site ? this.#factoryOf(result.args[0]) : this.interpreter.values.firstArgumentOf(result);
  }

  /** The calls that have created these producers, if this run has not known that. */
  creationsOf(producers: readonly Value[]): Assumptions {
    const calls = producers
      .flatMap((producer) => this.#factoryOf(producer) ?? [])
      .flatMap((factory) => [...(this.#calls.get(factory) ?? [])]);
    return new Map(calls.map((at) => [at, FACTORY]));
  }
}
