/*
 * Recognises producers of unknown origin by the API that is called on them. One run collects the calls on each unknown receiver. If some are
 * evidence of a client, the module is run again with that client's shape on the receivers of those calls.
 */
import type { ClientId } from '../../clients/index.js';
import { DATABASE_METHODS } from '../../clients/looks-like-kafka.js';
import { digest } from '../domain/reachability.js';
import {
  fieldNameOf,
  isFunction,
  libraryNameOf,
  nameIn,
  ownersOf,
  type Shape,
  type Term,
  type Value,
} from '../domain/values.js';
import type { Frame, Invocation, Machine } from '../engine/machine.js';
import { awaitedShape, resultShape } from '../engine/shapes.js';
import type { Location } from '../ir/instructions.js';
import { isCanonicalName } from '../../taxonomy/index.js';
import { inputsOf } from './records.js';

/** The shape that the receiver of each call is taken to have. */
export type Assumptions = ReadonlyMap<Location, Shape>;

const BOUNDARIES = ['beginTransaction', 'commitTransaction', 'abortTransaction'];
const ONLY_KAFKA = ['initTransactions', 'sendOffsetsToTransaction'];
/** A producer that has `beginTransaction` calls its commit `commitTransaction`. A SQL connection calls it `commit`. */
const ONLY_DATABASES = [...DATABASE_METHODS, 'commit'];
/** The fields that the argument of each method of a kafkajs transaction has. */
const KAFKAJS_ARGUMENTS: Readonly<Record<string, readonly string[] | undefined>> = {
  send: ['topic', 'messages'],
  sendBatch: ['topicMessages'],
  sendOffsets: ['topics'],
};
const OF_INTEREST: ReadonlySet<string> = new Set([
  ...BOUNDARIES,
  ...ONLY_KAFKA,
  ...ONLY_DATABASES,
  ...Object.keys(KAFKAJS_ARGUMENTS),
  'produce',
  'transaction',
  'close',
  'disconnect',
]);

interface Usage {
  readonly methods: Set<string>;
  readonly calls: Set<Location>;
  hasCallback: boolean;
  namesException: boolean;
  hasKafkajsTransaction: boolean;
}

/** Whether the digest of a value is an object with these fields, or the result of a call that was given one. */
function hasFields(value: Value, names: readonly string[]): boolean {
  if (value.kind !== 'term') return false;
  if (value.op === 'call' || value.op === 'typed') return value.args.some((arg) => hasFields(arg, names));
  const fields = nameIn(value, 'data')?.split(',') ?? [];
  return names.every((name) => fields.includes(name));
}

/** Whether the declared result of a function has `sendOffsets`, which no database's transaction has. */
function declaresOffsets(m: Machine, { shape }: Term): boolean {
  const result = awaitedShape(resultShape(m, shape));
  return result?.is === 'object' && result.fields.has('sendOffsets');
}

/** Whether a function spells an exception of KIP-1050, itself or through a function or constant of its file. */
function namesException({ project }: Machine, frame: Frame | undefined): boolean {
  if (!frame) return false;
  const { names, at } = frame.closure.fn;
  const { functions = [], aliases } = project.moduleOf(at.file) ?? {};
  const users = functions.filter(({ name }) => name !== undefined && names.has(name));
  return (
    [names, ...users.map((fn) => fn.names)].some((used) => [...used].some(isCanonicalName)) ||
    [...(aliases ?? [])].some(
      ([name, holders]) => isCanonicalName(name) && [...holders].some((one) => names.has(one)),
    )
  );
}

export class Inference {
  readonly #usages = new Map<Value, Usage>();
  /** The receivers to which this run has applied an assumption. */
  readonly #shapes = new Map<Value, Shape>();

  /** @param assumed - The assumptions that an earlier run has inferred. */
  constructor(
    private readonly m: Machine,
    private readonly assumed: Assumptions,
  ) {}

  /**
   * The shape that is assumed for the receiver of a call. The earlier run had no client errors, so it may have missed a call in
   * an error handler. Such a call gets the shape of the other calls on its receiver.
   */
  shapeAt(at: Location, receiver: Term, name: string): Shape | undefined {
    const shape = this.assumed.get(at) ?? (OF_INTEREST.has(name) ? this.#shapes.get(receiver) : undefined);
    if (shape) this.#shapes.set(receiver, shape);
    return shape;
  }

  /** The receiver of the `transaction()` call that a value is the result of. */
  #producerOf(value: Value | undefined): Value | undefined {
    if (value?.kind !== 'term') return undefined;
    if (fieldNameOf(value) === 'transaction') return value.args[0];
    return value.op === 'await'
      ? this.#producerOf(this.m.awaited.get(value))
      : ['call', 'typed', 'resolved'].includes(value.op)
        ? this.#producerOf(value.args[0])
        : undefined;
  }

  /** Whether a value comes from a class that is no client's, or the module has a `transaction` method of its own. */
  #hasOtherOrigin(value: Value | undefined): boolean {
    const isMade = ownersOf(value).some((owner) => owner.kind === 'term' && owner.op === 'new');
    // `new Kafka(…).producer(…)` of an unknown fork is no other class.
    if (isMade && !/[:.]Kafka\(\)\.producer\(\)$/.test(libraryNameOf(value) ?? '')) return true;
    const { functions, variables } = this.m.project.linted;
    return (
      !variables.has('transaction') &&
      functions.some(
        ({ name, kind, depth }) => name === 'transaction' && depth === (kind === 'arrow' ? 2 : 1),
      )
    );
  }

  /** Notes a call of unknown code. */
  note(callee: Term, { state, args, site, frame }: Invocation): void {
    const name = fieldNameOf(callee) ?? '';
    const [receiver] = callee.args;
    if (!OF_INTEREST.has(name) || receiver?.kind !== 'term') return;
    // An import that can be resolved is what its origin says.
    if (this.m.force(state, receiver) !== receiver) return;
    const usage = this.#usages.get(receiver) ?? {
      methods: new Set<string>(),
      calls: new Set<Location>(),
      hasCallback: false,
      namesException: false,
      hasKafkajsTransaction: false,
    };
    this.#usages.set(receiver, usage);
    usage.methods.add(name);
    usage.calls.add(site.at);
    if (BOUNDARIES.includes(name)) {
      usage.hasCallback ||= isFunction(args.at(-1));
      usage.namesException ||= namesException(this.m, frame);
    }
    const wanted = KAFKAJS_ARGUMENTS[name];
    const argument = wanted && args[0] && inputsOf(this.m, digest(this.m.values, state, args[0]));
    const isEvidence = argument
      ? hasFields(argument, wanted) || namesException(this.m, frame)
      : declaresOffsets(this.m, callee);
    const producer = isEvidence ? this.#producerOf(argument ? receiver : callee) : undefined;
    const owner = producer && this.#usages.get(producer);
    if (owner && !this.#hasOtherOrigin(producer)) owner.hasKafkajsTransaction = true;
  }

  static #clientOf({
    methods,
    hasCallback,
    namesException,
    hasKafkajsTransaction,
  }: Usage): ClientId | undefined {
    if (hasKafkajsTransaction) return 'kafkajs-like';
    const count = (names: readonly string[]): number => names.filter((name) => methods.has(name)).length;
    const isProducer =
      count(ONLY_KAFKA) > 0 ||
      (count(['send', 'produce']) > 0 && count(BOUNDARIES) >= 2) ||
      (namesException && count(ONLY_DATABASES) === 0);
    return !isProducer ? undefined : hasCallback || methods.has('produce') ? 'rdkafka' : 'kip-1050';
  }

  get assumptions(): Assumptions {
    const assumptions = new Map<Location, Shape>();
    for (const usage of this.#usages.values()) {
      const client = Inference.#clientOf(usage);
      if (client)
        for (const at of usage.calls) assumptions.set(at, { is: 'client', client, type: 'producer' });
    }
    return assumptions;
  }
}
