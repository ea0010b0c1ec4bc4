/*
 * Recognises producers of unknown origin by the API that is called on them. One run collects the calls on
 * each unknown receiver. If some are evidence of a client, the module is run again with that client's shape
 * on the receivers of those calls.
 */
import { profileOf, type ClientId } from '../../../clients/index.ts';
import {
  BOUNDARIES,
  isRenamedAbort,
  JAVA_BEGIN,
  JAVA_INIT,
  JAVA_METHODS,
} from '../../../clients/java-methods.ts';
import {
  FIELDS_OF_OTHER_SENDS,
  looksLikeCallback,
  looksLikeOtherProduct,
  looksLikeProducer,
} from '../../name-guesses/clients.ts';
import { mentionsProducer } from '../../name-guesses/kafka.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import {
  fieldNameOf,
  isCallable,
  libraryNameOf,
  nameIn,
  ownersOf,
  type Shape,
  type Term,
  type Value,
} from '../../domain/values.ts';
import { pathOfTerm } from '../../engine/calls/calls.ts';
import { functionsIn } from '../../engine/calls/reached-code.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { awaitedShape, resultShape } from '../../engine/objects/shapes.ts';
import type { Location } from '../../ir/instructions.ts';
import { rollsBack } from '../../selection/relevance.ts';
import {
  clientOfProducer,
  ID_KEYS,
  isKafkaTransaction,
  JAVA_ID_KEY,
  ONLY_DATABASES,
  type Usage,
} from './evidence.ts';
import { endsLikeKafka, endsLikeLibrdkafka, originWordsOf, receiverNamesOf } from './receiver-names.ts';
import {
  handlesKafkaError,
  handlesLibrdkafkaError,
  handlesTimeoutException,
  namesException,
  writtenCallOf,
} from './named-errors.ts';
import { inputsOf } from '../records/records.ts';

const isJavaApi = (client: ClientId | undefined): boolean =>
  // eslint-disable-next-line no-restricted-syntax -- this file recognises the Java client's API
  client !== undefined && profileOf(client).isJavaPort === true;

/** The shape that the receiver of each call is taken to have. */
export type Assumptions = ReadonlyMap<Location, Shape>;

/** The fields that the argument of each method of a kafkajs transaction has. */
const KAFKAJS_ARGUMENTS: Readonly<Record<string, readonly string[] | undefined>> = {
  send: ['topic', 'messages'],
  sendBatch: ['topicMessages'],
  sendOffsets: ['topics'],
};
/** The methods whose calls are evidence for or against a client. */
const OF_INTEREST: ReadonlySet<string> = new Set([
  ...Object.values(JAVA_METHODS).flat(),
  ...ONLY_DATABASES,
  ...Object.keys(KAFKAJS_ARGUMENTS),
  'produce',
  'transaction',
]);

const isEndMethod = (name: string): boolean => /^(?:commit|abort)/.test(name);

/**
 * Whether a value is an object with these fields, or the result of a call that was given one. Objects must be
 * in the form that `structuralValueOf` gives: a `data` term that is named by its keys, as `topic,messages`.
 */
function hasFields(value: Value, names: readonly string[]): boolean {
  if (value.kind !== 'term') return false;
  if (['call', 'new', 'typed'].includes(value.op)) return value.args.some((arg) => hasFields(arg, names));
  const fields = nameIn(value, 'data')?.split(',') ?? [];
  return names.every((name) => fields.includes(name));
}

/** Whether the declared result of a function has `sendOffsets`, which no database's transaction has. */
function declaresOffsets(interpreter: Interpreter, { shape }: Term): boolean {
  const result = awaitedShape(resultShape(interpreter, shape));
  return result?.is === 'object' && result.fields.has('sendOffsets');
}

/** Whether a client's `send` can take these arguments, unlike STOMP's `send('/queue/a', body)`. */
const mayBeRecord = ({ state, args: [record, other] }: Pick<Invocation, 'state' | 'args'>): boolean =>
  record !== undefined &&
  record.kind !== 'constant' &&
  other === undefined &&
  !FIELDS_OF_OTHER_SENDS.some((name) => state.get(record)?.fields.has(name));

/** The arguments of a call, without a function or a value with a name such as `done`. */
const withoutCallbacks = (args: readonly Value[]): Value[] =>
  args.filter((arg) => !isCallable(arg) && !looksLikeCallback(pathOfTerm(arg).at(-1) ?? ''));

export class Inference {
  readonly #usages = new Map<Value, Usage>();
  /** The receivers to which this run has applied an assumption. */
  readonly #shapes = new Map<Value, Shape>();

  private readonly interpreter: Interpreter;
  private readonly assumed: Assumptions;

  /** @param assumed - The assumptions that an earlier run has inferred. */
  constructor(interpreter: Interpreter, assumed: Assumptions) {
    this.interpreter = interpreter;
    this.assumed = assumed;
  }

  /**
   * The shape that is assumed for the receiver of a call. The earlier run had no client errors, so it may
   * have missed a call in an error handler. Such a call gets the shape of the other calls on its receiver.
   */
  shapeAt(at: Location, receiver: Term, name: string): Shape | undefined {
    const shape = this.assumed.get(at) ?? (OF_INTEREST.has(name) ? this.#shapes.get(receiver) : undefined);
    if (shape) this.#shapes.set(receiver, shape);
    return shape;
  }

  /** The shape of a receiver, if this run takes it for a producer with the Java client's API. */
  javaShapeOf(receiver: Term): Shape | undefined {
    const shape = this.#shapes.get(receiver);
    return shape?.is === 'client' && isJavaApi(shape.client) ? shape : undefined;
  }

  /** The receivers that this run has found, or has taken, to be producers with the Java client's API. */
  get javaProducers(): Value[] {
    const found = [...this.#usages].filter(([, usage]) => isJavaApi(clientOfProducer(usage)));
    const taken = [...this.#shapes].filter(([, shape]) => shape.is === 'client' && isJavaApi(shape.client));
    return [...found, ...taken].map(([receiver]) => receiver);
  }

  /** For the value of `await producer.transaction()` and the method `transaction`, the value `producer`. */
  #ownerOf(value: Value | undefined, method: string): Value | undefined {
    if (value?.kind !== 'term') return undefined;
    if (fieldNameOf(value) === method) return value.args[0];
    if (value.op === 'await') return this.#ownerOf(this.interpreter.awaited.get(value), method);
    return ['call', 'typed', 'resolved'].includes(value.op)
      ? this.#ownerOf(this.interpreter.values.firstArgumentOf(value), method)
      : undefined;
  }

  /**
   * Whether `transaction()` on a value may belong to something other than a client: the value comes from some
   * other class, or the linted file defines a method of that name itself.
   */
  #hasOtherOrigin(value: Value | undefined): boolean {
    const isMade = ownersOf(value).some((owner) => owner.kind === 'term' && owner.op === 'new');
    // `new Kafka(…).producer(…)` of an unknown fork is no other class.
    if (isMade && !/[:.]Kafka\(\)\.producer\(\)$/.test(libraryNameOf(value) ?? '')) return true;
    const { functions, variables } = this.interpreter.project.linted;
    // A top-level function of that name is no method.
    if (variables.has('transaction')) return false;
    // An arrow function in a field of a class lies inside the constructor, and so one level deeper.
    return functions.some(
      ({ name, kind, depth }) => name === 'transaction' && depth === (kind === 'arrow' ? 2 : 1),
    );
  }

  /** Whether a receiver is known to be something else than a producer of unknown origin. */
  #isRuledOut(receiver: Term, { state }: Invocation): boolean {
    // An import that can be resolved needs no guess: its source shows what it is.
    if (this.interpreter.force(state, receiver) !== receiver) return true;
    // A MongoDB session has `commitTransaction` and `abortTransaction` too.
    return this.#ownerOf(receiver, 'startSession') !== undefined;
  }

  /** Notes a call of unknown code. */
  note(callee: Term, call: Invocation): void {
    const { args, site, code } = call;
    const name = fieldNameOf(callee) ?? '';
    const [receiver] = callee.args;
    if (!OF_INTEREST.has(name) || receiver?.kind !== 'term' || this.#isRuledOut(receiver, call)) return;

    const usage: Usage = this.#usages.getOrInsert(receiver, { methods: new Set(), calls: new Set() });
    usage.methods.add(name);
    usage.calls.add(site.at);
    usage.hasId ||= ID_KEYS.some((key) => hasFields(receiver, [key]));
    usage.isNamedProducer ||= looksLikeProducer(code?.path.at(-2) ?? '');
    this.#noteNames(name, receiver, usage, call);
    if ([...BOUNDARIES, 'send', 'produce'].includes(name)) this.#noteLibrdkafka(name, receiver, usage, call);
    if (args.length === 0 && this.#returnsTransaction(name, site.at.file)) {
      usage.dependencies = this.interpreter.project.dependenciesOf(site.at.file);
    }

    if (name === 'transaction') {
      usage.hasKafkajsTransaction ||=
        declaresOffsets(this.interpreter, callee) && !this.#hasOtherOrigin(receiver);
    } else if (BOUNDARIES.includes(name)) {
      this.#noteBoundary(name, usage, call);
    } else if (name === JAVA_INIT) {
      usage.initialisesLikeKafka ||= this.#initialisesLikeKafka(receiver, usage, call);
    } else if (name === 'abort') {
      this.#noteAbort(usage, call);
    } else {
      this.#noteSend(name, receiver, usage, call);
    }
  }

  /** Notes how a method such as `commitTransaction` is called, which tells the clients apart. */
  #noteBoundary(name: string, usage: Usage, call: Invocation): void {
    const { args, code } = call;
    const hasSettings = withoutCallbacks(args).some(({ kind }) => kind !== 'constant');
    usage.hasForeignBegin ||= name === JAVA_BEGIN && hasSettings && code?.isDiscarded === false;
    usage.hasCallback ||= isCallable(args.at(-1));
    const namesJavaException = this.#namesException(call);
    const isSynchronous = args.length === 0 && code?.isDiscarded === true && !code.isAwaited;
    usage.isUsedAsInJava ||= namesJavaException || isSynchronous;
    usage.expectsKafkaError ||= namesJavaException || this.#handlesKafkaError(call, usage);
  }

  #initialisesLikeKafka(receiver: Term, usage: Usage, call: Invocation): boolean {
    const written = writtenCallOf(this.interpreter, call);
    if (!written || originWordsOf(written, receiver).some(mentionsProducer)) return true;
    const { main, file } = written.module;
    if (main.names.has(JAVA_BEGIN) || this.#handlesKafkaError(call, usage)) return true;
    return this.interpreter.project.isMentionedNear(file, JAVA_BEGIN);
  }

  #noteAbort(usage: Usage, call: Invocation): void {
    const { code } = call;
    // `controller.abort()` returns nothing that could be awaited.
    const isResultUsed = code?.isAwaited === true || !code?.isDiscarded;
    usage.abortsKafkaTransaction ||= isResultUsed && this.#handlesKafkaError(call, usage);
  }

  /** Whether a method can return a client's transaction in this file. */
  #returnsTransaction(method: string, file: string): boolean {
    const { project } = this.interpreter;
    const module = project.moduleOf(file);
    const begins =
      method === 'transaction' ||
      (method === 'beginTransaction' && project.onlyClientOf(file) === '@platformatic/kafka');
    // A rollback suggests a database. The source is searched, since this run may not reach an error handler.
    return begins && module !== undefined && !rollsBack(module);
  }

  #noteSend(name: string, receiver: Term, usage: Usage, call: Invocation): void {
    const { interpreter } = this;
    const fields = KAFKAJS_ARGUMENTS[name];
    const [record] = call.args;
    if (!fields || !record) return;
    usage[mayBeRecord(call) ? 'hasSend' : 'hasForeignSend'] = true;
    usage.hasJavaSend ||=
      mayBeRecord({ ...call, args: withoutCallbacks(call.args) }) ||
      call.state.get(record)?.fields.has('topic') === true;

    // `(await producer.transaction()).send({ topic, messages })` shows that `producer` has kafkajs's API.
    const producer = this.#ownerOf(receiver, 'transaction');
    const owner = producer && this.#usages.get(producer);
    if (!owner || this.#hasOtherOrigin(producer)) return; // no client's `transaction()` has made the receiver
    owner.hasKafkajsTransaction ||=
      hasFields(inputsOf(interpreter, structuralValueOf(interpreter.values, call.state, record)), fields) ||
      this.#namesException(call);
  }

  #namesException({ frame }: Invocation): boolean {
    const module = frame && this.interpreter.project.moduleOf(frame.closure.fn.at.file);
    return module !== undefined && frame !== undefined && namesException(module, frame.closure.fn);
  }

  #handlesKafkaError(call: Invocation, { isNamedProducer = false }: Usage): boolean {
    const written = writtenCallOf(this.interpreter, call);
    return written !== undefined && handlesKafkaError(written, isNamedProducer);
  }

  /** Notes what the names around a call say about its receiver. */
  #noteNames(name: string, receiver: Term, usage: Usage, call: Invocation): void {
    const written = writtenCallOf(this.interpreter, call);
    const producer = this.#ownerOf(receiver, 'transaction');
    // A producer without a usage was ruled out, so the names around its transaction do not count either.
    if (!written || (producer && !this.#usages.has(producer))) return;
    usage.isOtherProduct ||= looksLikeOtherProduct(receiverNamesOf(written).join(' '));
    if (isEndMethod(name)) {
      usage.endsLikeKafka ||= endsLikeKafka(this.interpreter, written, receiver);
    }
    // `sendsLikeKafka` is for a send on the producer itself, so the result of `transaction()` is left out.
    if (name !== 'send' || usage.sendsLikeKafka || producer) return;
    // `new KafkaProducer({ 'transactional.id': id })` needs no other evidence.
    const isMadeAsInJava = receiver.op === 'new' && hasFields(receiver, [JAVA_ID_KEY]);
    usage.sendsLikeKafka = isMadeAsInJava || (usage.hasId === true && handlesTimeoutException(written));
  }

  #noteLibrdkafka(name: string, receiver: Term, usage: Usage, call: Invocation): void {
    const written = writtenCallOf(this.interpreter, call);
    if (!written) return;
    const [callback] = call.args.slice(-1).flatMap(functionsIn);
    const namesLibrdkafkaError = handlesLibrdkafkaError(written, callback, usage.isNamedProducer === true);
    const isLibrdkafkaEnd =
      isEndMethod(name) && endsLikeLibrdkafka(this.interpreter, written, receiver, call);
    usage.expectsKafkaError ||= namesLibrdkafkaError;
    usage.endsLikeKafka ||= isLibrdkafkaEnd;
    usage.suggestsLibrdkafka ||= isLibrdkafkaEnd || namesLibrdkafkaError;
  }

  /** The calls on the producer, if a receiver is the result of Platformatic's `beginTransaction()`. */
  #platformaticProducerOf(receiver: Value, usage: Usage): Usage | undefined {
    const producer = this.#ownerOf(receiver, 'beginTransaction');
    const owner = producer && this.#usages.get(producer);
    const isKafka = owner?.dependencies && usage.hasSend && isKafkaTransaction(usage, owner);
    return isKafka && !this.#hasOtherOrigin(producer) ? owner : undefined;
  }

  /**
   * The calls whose client is a guess: only names suggest that the receiver is Kafka's, or it is taken for a
   * port of the Java client although it takes callbacks or has another name for the abort.
   */
  get guessed(): Location[] {
    return [...this.#usages].flatMap(([receiver, usage]) => {
      const producer = this.#ownerOf(receiver, 'transaction') ?? this.#ownerOf(receiver, 'beginTransaction');
      const owner = producer && this.#usages.get(producer);
      const withoutNames = { ...usage, endsLikeKafka: false, sendsLikeKafka: false };
      const isKnown =
        clientOfProducer(owner ?? withoutNames) !== undefined || isKafkaTransaction(withoutNames, owner);
      const isSuggestedByNames = usage.endsLikeKafka === true || usage.sendsLikeKafka === true;

      const departsFromJava = usage.hasCallback === true || [...usage.methods].some(isRenamedAbort);
      const client = departsFromJava ? clientOfProducer(usage) : undefined;
      if (isJavaApi(client)) return [...usage.calls];
      return isSuggestedByNames && !isKnown ? [...usage.calls, ...(owner?.calls ?? [])] : [];
    });
  }

  get assumptions(): Assumptions {
    const assumptions = new Map<Location, Shape>();
    const assume = ({ calls }: Usage, client: ClientId, type = 'producer'): void => {
      for (const at of calls) assumptions.set(at, { is: 'client', client, type });
    };
    for (const [receiver, usage] of this.#usages) {
      const producer = this.#ownerOf(receiver, 'transaction');
      const owner = producer && this.#usages.get(producer);
      const client = clientOfProducer(usage);
      const platformatic = this.#platformaticProducerOf(receiver, usage);
      if (client) {
        assume(usage, client);
      } else if (platformatic) {
        assume(platformatic, 'platformatic');
      } else if (isKafkaTransaction(usage, owner) && !this.#hasOtherOrigin(producer ?? receiver)) {
        assume(owner ?? usage, 'kafkajs-like', owner ? 'producer' : 'transaction');
      }
    }
    return assumptions;
  }
}
