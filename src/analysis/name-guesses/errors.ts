/* Guesses which error a test asks for, from the name of a function, a field, a class or a code. */
import { exceptionNamedBy, type Category } from '../../taxonomy/index.ts';

/**
 * A test that is never true, such as `error.isFenced()`, was meant for a Kafka error. This can add a report
 * of a mistake in the branch behind it.
 *
 * @param seesOtherErrors - The errors of a database or an HTTP client may reach the test too.
 */
export const looksLikeKafkaErrorTest = (words: string, seesOtherErrors: boolean): boolean =>
  /fenc|abortable|requires?_?abort|epoch/i.test(words) ||
  (!seesOtherErrors && /timed?.?out|retr[iy]able|fatal/i.test(words));

/** A package's `isString(error)` only tests the error. This can add a report of a swallowed error. */
export const looksLikeTypeTest = (libraryName: string): boolean =>
  /:is(?:Error|String|Number|Nil|Object)$/.test(libraryName);

const CLASSIFIERS =
  /^(?:classify|categori[sz]e|(?:get)?(?:error)?category(?:of)?)(?:kafka)?(?:error|exception)?$/i;

/**
 * `isAbortable(error)` and `classify(error)` only test the error too. `isFatal(error)` names no exception, so
 * it stays unknown code, which may handle the error. This can add a report of a swallowed error.
 */
export const looksLikeClassifier = (name: string): boolean =>
  /^is[A-Z]/.test(name) ? exceptionNamedBy(name) !== undefined : CLASSIFIERS.test(name);

/** The error that `errorIs(error, Abortable)` or `hasCode(error, 'PRODUCER_FENCED')` tests for. */
export const errorAskedFor = (path: readonly string[], argument = ''): string | undefined =>
  /^(?:errorIs|is|has)(?:Error)?(?:Code|Type)?$/.test(path.at(-1) ?? '')
    ? exceptionNamedBy(argument)
    : undefined;

/**
 * The Java exceptions that a name may mean. With `any`, as for `KafkaProtocolError`, every error may pass a
 * test for the name. Undefined means that the name suggests no Kafka error, as `ValidationError` does.
 */
export type Exceptions = readonly string[] | 'any' | undefined;

export const ABORTABLE = /abortable|(?:requires?|must|needs?).?abort|abort.?required/i;
/** The first pattern that matches decides. */
const EXCEPTIONS_BY_WORDS: readonly (readonly [RegExp, Exceptions])[] = [
  // `NonRetriableError` says only what the error is not. It must not match the word's own pattern below.
  [/(?:no[nt].?|un)(?:abortable|retr[iy]able|recoverable)/i, 'any'],
  [ABORTABLE, ['TransactionAbortableException']],
  [/time[d_ -]*out|deadline/i, ['TimeoutException']],
  [/connect|network|socket|transport|^ECONN|^EPIPE$/i, ['TimeoutException', 'NetworkException']],
  [/retr[iy]able|transient|temporar|unavailable|throttl/i, ['RetriableException']],
  [/fenc/i, ['ProducerFencedException', 'InvalidProducerEpochException']],
];

/** Words in the name of a class, or of its package, that suggest a client and not the application. */
const CLIENT_WORDS =
  /kafka|broker|produce|protocol|leader|coordinator|replica|deliver|send|publish|transaction|txn|fatal/i;
const MESSAGING_WORDS = /event|stream|messag|bus\b/i;
/** Words that suggest another system, as in `DatabaseTimeoutError`. `Deadlock` and `Clock` do not count. */
const OTHER_SYSTEM_WORDS = /database|db(?![a-z])|sql|query|mongo|redis|http|fetch|(?<![a-z])lock/i;

/**
 * The errors that a class name or a code suggests: `TimeoutException` for `KafkaDeadlineError`.
 *
 * @param origin - The package and the name of an imported class, as in `got:TimeoutError`.
 */
export function exceptionsSuggestedBy(spelling: string, origin = ''): Exceptions {
  // A record that never left the client, as with a full queue, may be sent again.
  if (/(?:queue|buffer).?full|seriali[sz]|encod/i.test(spelling)) return undefined;

  const isOfClient = CLIENT_WORDS.test(`${origin} ${spelling}`);
  const isProtocolStyle = /^[A-Z]+_[A-Z_]+$/.test(spelling);
  // `AuthorizationError` and `InvalidRequestError` are as likely to be the application's own.
  const named = isOfClient || isProtocolStyle ? exceptionNamedBy(spelling) : undefined;
  if (named) return [named];

  const isOfOtherPackage = origin.includes(':') && !MESSAGING_WORDS.test(origin);
  if (!isOfClient && (isOfOtherPackage || OTHER_SYSTEM_WORDS.test(spelling))) return undefined;

  const suggested = EXCEPTIONS_BY_WORDS.find(([pattern]) => pattern.test(spelling))?.[1];
  return suggested ?? (isOfClient ? 'any' : undefined);
}

/** The category that the words of a test suggest. The first match decides; `nonRetriable` matches none. */
export const CATEGORY_WORDS: readonly (readonly [RegExp, Category | 'before-send'])[] = [
  [/queue.?full/i, 'before-send'],
  [/abort/i, 'producer-abortable'],
  [/fenc|fatal/i, 'application-recoverable'],
  [/timed?.?out|(?<!non.?)retr[iy]/i, 'producer-retriable'],
];

/** How the clients' own error names and codes start. */
export const NAME_LIKE = /^(?:KafkaJS|LibrdKafka|PLT_KFK_|ERR__)/;

/** A caller whose text has such a word may test a Kafka error, and is never skipped. */
export const NAMES_KAFKA_ERROR = /KafkaJS|ERR__|fenc|retriable|abortable|isFatal|TIMED_OUT|_EPOCH/i;
