/*
 * Describes a test on an error, such as `error.code === 7`, as a `Question`: which field is compared with
 * which value. Also decides whether the test can only be meant for a Kafka producer's errors.
 */
import { CATEGORY_WORDS, NAME_LIKE } from '../../name-guesses/errors.ts';
import { LIBRDKAFKA_CODES } from '../../../clients/codes/librdkafka.ts';
import { isFlag } from '../../../clients/index.ts';
import type { TestedError } from '../../domain/named-tests.ts';
import { fieldNameOf, isErrorPath, nameIn, shapeOf, type Term, type Value } from '../../domain/values.ts';
import { maskOf, variantsIn, variantTable, type VariantTable } from '../../domain/variants.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { classNameOf } from '../../kafka/errors/evaluation.ts';
import {
  categoryDoc,
  categoryOf,
  REPEATED_ABORT,
  RETRIABLE_CATEGORIES,
  rowByProtocolCode,
  rowByProtocolName,
  rowNamedBy,
  type Category,
  type Operation,
} from '../../../taxonomy/index.ts';
import { applicationErrorNamesOf } from '../../engine/errors/application-error-names.ts';

/** What a test asks of an error. */
export interface Question {
  /**
   * The field that is tested, or `instanceof`. It is `throws` if the test itself throws, because it reads a
   * constant from an object that the client does not export.
   */
  readonly property: string;
  readonly expected: string | number | boolean | undefined;
  /**
   * `client` if the test names a class that the client exports; `missing` if it names a constant that the
   * client does not have.
   */
  readonly names?: 'client' | 'missing';
  /** The exception of KIP-1050 that the words of the test suggest, if nothing else decides the test. */
  readonly guess?: string | undefined;
}

function primitiveOf(value: Value | undefined): Question['expected'] {
  return value?.kind === 'constant' && value.value !== null && typeof value.value !== 'bigint'
    ? value.value
    : undefined;
}

/** The question of `error.code === other`, where `property` is `code`. */
function questionOfComparison(property: string, other: Value): Question | undefined {
  if (other.kind === 'constant') return { property, expected: primitiveOf(other) };
  if (other.kind !== 'term') return undefined;

  const expected = primitiveOf(other.args[0]);
  if (other.op === 'missing') return { property, expected, names: 'missing' };
  if (other.op === 'throws') return { property: 'throws', expected, names: 'missing' };
  return undefined;
}

export function questionOf(test: Term): Question | undefined {
  const [subject, other, third] = test.args;
  // `error.retriable`
  const flag = fieldNameOf(test);
  if (flag !== undefined) return isErrorPath(test) ? { property: flag, expected: undefined } : undefined;
  if (!isErrorPath(subject)) return undefined;

  // `error.findBy('code', 'PLT_KFK_NETWORK')`
  if (nameIn(test, 'method') === 'findBy') {
    if (third?.kind !== 'constant') return undefined;
    return { property: String(primitiveOf(other)), expected: primitiveOf(third) };
  }
  if (test.op === 'instanceof') {
    return {
      property: test.op,
      expected: classNameOf(other),
      ...(shapeOf(other)?.is === 'member' && { names: 'client' }),
    };
  }

  const property = fieldNameOf(subject);
  if (test.op !== '===' || property === undefined || !other) return undefined;
  return questionOfComparison(property, other);
}

/**
 * The question of a test, with the error that its wording suggests, as in `isAbortable(error)`. If only the
 * wording is known, the question's `property` is `words`.
 */
export function questionWithGuess(test: Term, named: TestedError | undefined): Question | undefined {
  const exact = questionOf(test);
  return named ? { property: 'words', expected: named.spelling, ...exact, guess: named.exception } : exact;
}

/**
 * Splits a condition into its alternatives: one comparison for each element in `list.includes(error.code)`.
 * Any other condition is its own only alternative.
 */
export const alternativesOf = (condition: Term): Term[] =>
  condition.op === 'any' ? condition.args.filter((test) => test.kind === 'term') : [condition];

/** The fields that say which error it is. */
export const NAMING: ReadonlySet<string> = new Set(['name', 'type', 'code']);

/** Whether the project itself sets the field that a test reads, or the name or code that it looks for. */
export const isOwnField = (interpreter: Interpreter, { property, expected }: Question): boolean =>
  NAMING.has(property)
    ? expected !== undefined && applicationErrorNamesOf(interpreter).has(expected)
    : interpreter.project.propertyWriters(property).length > 0;

/**
 * The field names, class names, strings and patterns in a test, joined by spaces. A known error code is
 * replaced by its name.
 */
export function wordsOfTest(test: Value): string {
  if (test.kind === 'constant') {
    const local = Object.entries(LIBRDKAFKA_CODES).find(([, code]) => code === test.value)?.[0];
    return local ?? rowNamedBy(primitiveOf(test)) ?? String(test.value);
  }
  return test.kind === 'term' ? [classNameOf(test) ?? '', ...test.args.map(wordsOfTest)].join(' ') : '';
}

/** The kind of error that a test asks for, judging by its words. */
export function categoryAskedFor(test: Term, operation: Operation): Category | 'before-send' | undefined {
  const row = rowNamedBy(questionOf(test)?.expected);
  if (row) return categoryOf(row, operation);
  const words = wordsOfTest(test);
  return CATEGORY_WORDS.find(([pattern]) => pattern.test(words))?.[1];
}

/**
 * The lowest protocol code that identifies a Kafka error. A lower number may be another library's code, such
 * as a gRPC status.
 */
const FIRST_DISTINCTIVE_CODE = 40;
/** librdkafka's local error codes are at or below this number. */
const LAST_LOCAL_CODE = -100;
/**
 * Errors that a consumer raises. A handler that tests for them may be handling the consumer's calls, not the
 * producer's.
 */
const CONSUMER_ERRORS =
  /REBALANCE_IN_PROGRESS|UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|NOT_COORDINATOR_FOR_GROUP|GROUP_AUTHORIZATION_FAILED|GROUP_MAX_SIZE_REACHED|INCONSISTENT_GROUP_PROTOCOL|OFFSET_OUT_OF_RANGE/;

/** Whether a test can only be meant for the errors of a Kafka producer. */
export function isAboutKafka({ property, expected, names }: Question): boolean {
  if (names) return true; // it names a class or a constant of the client
  if (property === 'instanceof') return false; // any other class may be another library's
  if (typeof expected === 'number') {
    return (
      expected <= LAST_LOCAL_CODE ||
      (expected >= FIRST_DISTINCTIVE_CODE && rowByProtocolCode(expected) !== undefined)
    );
  }
  if (typeof expected !== 'string') return isFlag(property);

  if (CONSUMER_ERRORS.test(expected)) return false;
  if (rowByProtocolName(expected.replace(/^ERR_/, '')) !== undefined) return true;
  return NAME_LIKE.test(expected);
}

/** Whether a test names a retriable or abortable error that a send can raise and an abort cannot. */
export function asksForFailedSend({ property, expected }: Question, abort: VariantTable): boolean {
  const send = variantTable(abort.client, 'send', abort.style);
  const isAmong = (table: VariantTable, mask: bigint): boolean =>
    variantsIn(table, mask).some(({ layers }) => layers.some(({ fields }) => fields[property] === expected));
  return (
    expected !== undefined &&
    isAmong(send, maskOf(send, ...RETRIABLE_CATEGORIES, 'producer-abortable')) &&
    !isAmong(abort, abort.all)
  );
}

export function asksForAbortable({ property, expected }: Question): boolean {
  if (expected === undefined || expected === true) {
    return property === 'isTxnRequiresAbort' || property === 'abortable';
  }
  const row = rowNamedBy(expected);
  return row !== undefined && categoryOf(row, 'abort') === REPEATED_ABORT.neverRaised;
}

/** Whether only the words of a test say that it asks for abortable errors. */
export const seemsToAskForAbortable = (question: Question): boolean =>
  question.guess === categoryDoc(REPEATED_ABORT.neverRaised).baseException && !asksForAbortable(question);

/** The parts of a test that its message quotes. */
export const quotedPartsOf = ({ property, expected, names }: Question): Record<string, string> => ({
  property,
  spelling: String(expected ?? property),
  ...(names === 'missing' && property !== 'throws' && { missing: 'true' }),
});
