/* Decides from the calls on a value of unknown origin whether it is a Kafka producer or transaction. */
import type { ClientId } from '../../../clients/index.ts';
import { BOUNDARIES, JAVA_INIT, JAVA_METHODS } from '../../../clients/java-methods.ts';
import { DATABASE_METHODS } from '../../name-guesses/kafka.ts';
import type { Invocation } from '../../engine/interpreter.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Dependencies } from '../../project/declared-client.ts';

export const ONLY_KAFKA: readonly string[] = [...JAVA_METHODS.init, ...JAVA_METHODS.sendOffsets];
export const JAVA_ID_KEY = 'transactional.id';
export const ID_KEYS = [JAVA_ID_KEY, 'transactionalId'];

/** Whether a call gets settings with a transactional id. */
export const hasIdArgument = ({ state, args }: Invocation): boolean =>
  args.some((arg) => ID_KEYS.some((key) => state.get(arg)?.fields.has(key)));

/**
 * A producer that has `beginTransaction` calls its commit `commitTransaction`. A SQL connection calls it
 * `commit`.
 */
export const ONLY_DATABASES = [...DATABASE_METHODS, 'commit'];

/** What one run has seen of the calls on a receiver. */
export interface Usage {
  readonly methods: Set<string>;
  readonly calls: Set<Location>;
  /** The code calls it `producer`, or something like it. */
  isNamedProducer?: boolean;
  /** Its name or its type is that of another product, such as `JmsProducer`. */
  isOtherProduct?: boolean;
  /** The dependencies of the package in which it gets a call such as `transaction()`, without arguments. */
  dependencies?: Dependencies;
  /** The result of its `transaction()` gets an argument, or has a type, that only kafkajs's API has. */
  hasKafkajsTransaction?: boolean;
  /** One of {@link BOUNDARIES} gets a callback. */
  hasCallback?: boolean;
  /** The code around one of {@link BOUNDARIES}, or the handler of a send, names an error of Kafka. */
  expectsKafkaError?: boolean;
  /** One of {@link BOUNDARIES} is called synchronously, or near an exception's Java name. */
  isUsedAsInJava?: boolean;
  /** Its calls, their handlers or the file's imports suggest that it is librdkafka's, if it is Kafka's. */
  suggestsLibrdkafka?: boolean;
  /** The handler of its `abort()` names an error that only Kafka has. */
  abortsKafkaTransaction?: boolean;
  /** It gets a commit or an abort, and its name, its type or the errors around that call suggest Kafka. */
  endsLikeKafka?: boolean;
  /** It gets a send, and its settings, or its name and the send's handler, suggest a Kafka transaction. */
  sendsLikeKafka?: boolean;
  /** It gets a send whose argument can be a record. */
  hasSend?: boolean;
  /** It gets a send with arguments that no client's transaction takes. */
  hasForeignSend?: boolean;
  /** It gets a send that the Java client takes, which may have a callback after the record. */
  hasJavaSend?: boolean;
  /** Its begin takes settings and has a result: `const begun = await rds.beginTransaction({ arn })`. */
  hasForeignBegin?: boolean;
  /** It was made with a transactional id. */
  hasId?: boolean;
  /** It gets `initTransactions()`, and its name, the handler or a begin in its package suggests Kafka. */
  initialisesLikeKafka?: boolean;
}

const countOf = ({ methods }: Usage, names: readonly string[]): number =>
  names.filter((name) => methods.has(name)).length;

/** Whether the calls on a receiver are those of a producer with methods such as `commitTransaction()`. */
function isUsedAsProducer(usage: Usage): boolean {
  const { methods, hasId = false, hasJavaSend = false } = usage;
  const boundaryCount = countOf(usage, BOUNDARIES);
  if (countOf(usage, JAVA_METHODS.sendOffsets) > 0) return true;
  // The store of a banking app has `initTransactions()` too, so that call alone is no evidence.
  const supportsInit = boundaryCount > 0 || methods.has('produce') || hasId || usage.initialisesLikeKafka;
  if (methods.has(JAVA_INIT) && supportsInit) return true;
  if (usage.isOtherProduct || usage.hasForeignBegin) return false;

  // STOMP's `send('/queue/a', body)` is no evidence. A wrapper with a transactional id may send in that way.
  const sendsRecords = methods.has('send') && (hasJavaSend || !usage.hasForeignSend || hasId);
  if ((sendsRecords || methods.has('produce')) && boundaryCount >= 2) return true;

  // What is left is weaker evidence, which a method of databases outweighs.
  if (countOf(usage, ONLY_DATABASES) > 0) return false;
  // `abort()` and `transaction()` belong to another API, such as that of kafkajs.
  if (usage.sendsLikeKafka && countOf(usage, ['abort', 'transaction']) === 0) return true;
  return boundaryCount > 0 && (usage.expectsKafkaError === true || usage.endsLikeKafka === true);
}

/** The client whose producer a receiver is, judging by its own calls. */
export function clientOfProducer(usage: Usage): ClientId | undefined {
  if (usage.hasKafkajsTransaction) return 'kafkajs-like';
  if (!isUsedAsProducer(usage)) return undefined;
  if (usage.methods.has('produce')) return 'rdkafka'; // only librdkafka's clients call their send `produce`
  // librdkafka's clients have no `send`, so a value with one is a wrapper or a port.
  const isLibrdkafkaLike = usage.hasCallback === true || (usage.suggestsLibrdkafka && !usage.isUsedAsInJava);
  return isLibrdkafkaLike && !usage.methods.has('send') ? 'rdkafka' : 'kip-1050';
}

/**
 * Whether a receiver is a transaction of kafkajs's or Platformatic's API, although its records do not show
 * it, as in `tx.send(record)`.
 *
 * @param owner - The value whose `transaction()` or `beginTransaction()` has returned the receiver, if that
 * call was seen.
 */
export function isKafkaTransaction(usage: Usage, owner: Usage | undefined): boolean {
  const isDatabase = [usage, owner].some((part) => part && countOf(part, DATABASE_METHODS) > 0);
  if (isDatabase || usage.hasForeignSend) return false;
  if (usage.abortsKafkaTransaction) return true;
  if (countOf(usage, ['commit', 'abort']) === 0) return false;
  if (usage.hasSend && (usage.endsLikeKafka || usage.sendsLikeKafka)) return true;
  // What is left is `transaction()`, `send()` and `commit()`, which any library may have. They count only if
  // the package depends on a client, or on nothing at all.
  if (owner?.dependencies === 'none') return usage.hasSend === true;
  return owner?.dependencies === 'client' && (usage.hasSend === true || owner.isNamedProducer === true);
}
