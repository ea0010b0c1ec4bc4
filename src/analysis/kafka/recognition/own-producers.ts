/*
 * Recognises the project's own classes and objects that have the Java client's API and no client beneath it:
 * a declaration, a stub, a fake, or a proxy for a remote producer. One run executes their methods. If none of
 * them leads to a client, the module is run again with the Java client's methods in their place.
 */
import { typeOf } from '../../../clients/index.ts';
import { BOUNDARIES } from '../../../clients/java-methods.ts';
import { DATABASE_METHODS, mentionsKafka } from '../../name-guesses/kafka.ts';
import { looksLikeOtherSystem, looksLikeProducer } from '../../name-guesses/clients.ts';
import { withField } from '../../domain/heap.ts';
import type { Site } from '../../domain/sites.ts';
import type { Outcome } from '../../domain/state.ts';
import type { Shape, Value } from '../../domain/values.ts';
import { callMethod } from '../../engine/calls/calls.ts';
import { callUnknown } from '../../engine/calls/unknown-calls.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { resolveObject } from '../../engine/objects/objects.ts';
import type { IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { hasIdArgument, ID_KEYS, ONLY_DATABASES, ONLY_KAFKA } from './evidence.ts';
import { receiverNamesOf } from './receiver-names.ts';
import type { Assumptions } from './inference.ts';
import { JAVA_PRODUCER, type JavaProducers } from './java-producers.ts';
import { handlesKafkaError, writtenCallOf } from './named-errors.ts';
import { hasThrow, isStub, mayRecoverItself, methodOf, withHelpers } from './own-methods.ts';
import { noteWrapperMethod } from '../transitions.ts';

/** The hidden field in which an instance holds the producer that it stands for. */
const PRODUCER_FIELD = '$producer';
const OPERATION_METHODS = [...BOUNDARIES, 'send'];
const OTHER_METHODS = [...ONLY_DATABASES, 'abort', 'produce', 'transaction'];

/** An object of the project whose methods have the names of a producer's. */
interface Lookalike {
  /** Its class, or its object literal. */
  readonly at: Location;
  /** The code of its operations. */
  readonly functions: readonly IrFunction[];
  readonly calls: Set<Site>;
  isKafka?: boolean;
  isTransactional?: boolean;
}

/** The names must say both "Kafka" and "producer". For a stub, which reaches no other system, one will do. */
function isNamedAsKafkaProducer({ functions }: Lookalike, names: readonly string[]): boolean {
  const saysProducer = names.some(looksLikeProducer);
  const saysKafka = names.some(mentionsKafka);
  if (saysProducer && saysKafka) return true;
  return (saysProducer || saysKafka) && isStub(functions);
}

export class OwnProducers {
  readonly #lookalikes = new Map<Value, Lookalike | undefined>();
  readonly #madeWithId = new Set<Value>();
  /** The calls inside of which a client or a lookalike was called. */
  readonly #delegating = new Set<Site | undefined>();
  /** The calls that this run treats as the Java client's, although their real code may raise other errors. */
  readonly guessed = new Set<Location>();

  private readonly interpreter: Interpreter;
  private readonly assumed: Assumptions;
  private readonly javaProducers: JavaProducers;

  /** @param assumed - The assumptions that an earlier run has inferred. */
  constructor(interpreter: Interpreter, assumed: Assumptions, javaProducers: JavaProducers) {
    this.interpreter = interpreter;
    this.assumed = assumed;
    this.javaProducers = javaProducers;
  }

  #importsClient({ imports, file }: IrModule): boolean {
    return [...imports.values()].some(({ specifier }) => this.interpreter.host.importModule(specifier, file));
  }

  #newLookalike({ state, receiver }: Invocation): Lookalike | undefined {
    const has = (name: string): boolean => methodOf(state, receiver, name) !== undefined;
    const methods = OPERATION_METHODS.flatMap((name) => methodOf(state, receiver, name) ?? []);
    const at = methods[0]?.owner;
    const module = at && this.interpreter.project.moduleOf(at.file);
    // A method such as `query` or `produce` belongs to another API. A file that imports a client wraps it.
    if (!module || OTHER_METHODS.some(has) || this.#importsClient(module)) return undefined;
    const functions = withHelpers(
      methods.flatMap(({ fn }) => fn ?? []),
      module,
    );
    // A `send()` that stands alone may run a whole transaction somewhere else.
    if (!BOUNDARIES.some(has) && !isStub(functions)) return undefined;
    const usesDatabase = functions.some(({ names }) => DATABASE_METHODS.some((name) => names.has(name)));
    return usesDatabase || mayRecoverItself(functions) ? undefined : { at, functions, calls: new Set() };
  }

  /** A wrapper of STOMP or of a database may have the same methods, so these alone are no evidence. */
  #noteEvidence(lookalike: Lookalike, name: string, call: Invocation): void {
    const { state, receiver } = call;
    const written = writtenCallOf(this.interpreter, call);
    if (!written) return;
    const names = [methodOf(state, receiver, 'constructor')?.fn?.name ?? '', ...receiverNamesOf(written)];
    if (names.some(looksLikeOtherSystem)) return;
    const hasId =
      this.#madeWithId.has(receiver) || ID_KEYS.some((key) => state.get(receiver)?.fields.has(key));
    const isNamedProducer = names.some(looksLikeProducer);
    lookalike.isTransactional ||= name.includes('Transaction') || (name === 'send' && hasId);
    lookalike.isKafka ||=
      ONLY_KAFKA.some((method) => methodOf(state, receiver, method)) ||
      isNamedAsKafkaProducer(lookalike, names) ||
      handlesKafkaError(written, isNamedProducer);
  }

  /** Notes that the calls around this one delegate to a producer. A lookalike that does so is a wrapper. */
  noteClientCall({ chain }: Site): void {
    if (this.#lookalikes.size > 0) for (const { caller } of chain) this.#delegating.add(caller);
  }

  /** Notes the call of a constructor. If its class is known to be a producer's, that creates one. */
  noteConstruction(constructor: Value, call: Invocation): void {
    const { state, receiver } = call;
    if (hasIdArgument(call)) this.#madeWithId.add(receiver);

    const object = state.get(receiver);
    if (!object || object.fields.has(PRODUCER_FIELD)) return; // this is the call of a base class
    const [method] = OPERATION_METHODS.flatMap((name) => methodOf(state, receiver, name) ?? []);
    if (!method || !this.assumed.has(method.owner)) return;
    const made = this.interpreter.values.term('typed', [receiver]);
    state.set(
      receiver,
      withField(object, PRODUCER_FIELD, this.javaProducers.create(made, constructor, call)),
    );
  }

  /** An object is examined once, at the first call that may be on a producer. */
  #lookalikeOf(receiver: Value, mayBeProducer: boolean, call: Invocation): Lookalike | undefined {
    if (mayBeProducer && !this.#lookalikes.has(receiver)) {
      this.#lookalikes.set(receiver, this.#newLookalike({ ...call, receiver }));
    }
    return this.#lookalikes.get(receiver);
  }

  /** Calls a method of such a producer. Undefined if it is to be called like any other. */
  callMethod(name: string, original: Invocation): Outcome[] | undefined {
    const { interpreter } = this;
    const { state, site } = original;
    const isBoundary = BOUNDARIES.includes(name) || ONLY_KAFKA.includes(name);
    const object = isBoundary
      ? resolveObject(interpreter, state, interpreter.force(state, original.receiver))
      : original.receiver;
    if (object.kind !== 'object') return undefined;

    const isOperation = Object.hasOwn(typeOf('kip-1050', 'producer').members, name);
    const producer = state.get(object)?.fields.get(PRODUCER_FIELD);
    const lookalike = this.#lookalikeOf(object, isOperation || producer !== undefined, original);
    const method = lookalike && methodOf(state, object, name);
    if (!method) return undefined;

    const call = { ...original, receiver: object };
    const receiver = interpreter.values.term('typed', [object]);
    const callee = interpreter.values.field(receiver, name);
    // Once the object counts as a producer, its operations are the Java client's. Its other methods, such as
    // `restart()`, become unknown code, unless they use the operations.
    const isReplaced =
      this.assumed.has(lookalike.at) &&
      (isOperation || !method.fn || !interpreter.project.isRelevant(method.fn));
    if (isReplaced) {
      if (!isStub(lookalike.functions) || hasThrow(lookalike.functions)) this.guessed.add(site.at);
      return producer
        ? callMethod(interpreter, interpreter.values.constant(name), { ...call, receiver: producer })
        : interpreter.call(callee, { ...call, receiver });
    }

    // `connect() { return this.native.connect(); }` is executed, but what it does to the producer is unknown.
    if (producer && method.fn && !interpreter.project.mayTransact(method.fn)) {
      noteWrapperMethod(state, producer, name);
    }
    if (isOperation) {
      this.noteClientCall(site);
      lookalike.calls.add(site);
      this.#noteEvidence(lookalike, name, call);
    }
    // A method that is abstract or only declared has no body, and so may do anything (`isOpaque` is true).
    const isDeclaredProducer = !method.fn && BOUNDARIES.some((other) => methodOf(state, object, other));
    return isDeclaredProducer ? callUnknown(interpreter, callee, call, true) : undefined;
  }

  /** The calls on the producers that this run has found, and their classes. */
  get assumptions(): Assumptions {
    const all = [...this.#lookalikes.values()].filter((lookalike) => lookalike !== undefined);
    const wrappers = new Set(
      all.filter(({ calls }) => !calls.isDisjointFrom(this.#delegating)).map(({ at }) => at),
    );

    const assumptions = new Map<Location, Shape>();
    for (const { isKafka, isTransactional, at, calls } of all) {
      if (!isKafka || !isTransactional || wrappers.has(at)) continue;
      assumptions.set(at, JAVA_PRODUCER);
      for (const call of calls) assumptions.set(call.at, JAVA_PRODUCER);
    }
    return assumptions;
  }
}
