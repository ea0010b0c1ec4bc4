/* Reads a test of an error as a question: which field is compared with what, and whether that can only concern a Kafka producer. */
import { isFlag } from '../clients/index.js';
import { fieldNameOf, isErrorPath, nameIn, shapeOf, type Term, type Value } from '../domain/values.js';
import { maskOf, variantsIn, variantTable, type VariantTable } from '../domain/variants.js';
import { classNameOf } from '../kafka/evaluation.js';
import { categoryOf, isRowId, rowByProtocolCode, rowByProtocolName } from '../taxonomy/index.js';

/** What a test asks of an error. */
export interface Question {
  /** The field, or `instanceof`; `throws` if the test reads a table that does not exist. */
  readonly property: string;
  readonly expected: string | number | boolean | undefined;
  /** It compares with a constant or a class of the client, or with one that the client lacks. */
  readonly names?: 'client' | 'missing';
}

function primitiveOf(value: Value | undefined): Question['expected'] {
  return value?.kind === 'constant' && value.value !== null && typeof value.value !== 'bigint'
    ? value.value
    : undefined;
}

export function questionOf(test: Term): Question | undefined {
  const [subject, other, third] = test.args;
  const flag = fieldNameOf(test);
  if (flag !== undefined) return isErrorPath(test) ? { property: flag, expected: undefined } : undefined;
  if (!isErrorPath(subject)) return undefined;
  if (nameIn(test, 'method') === 'findBy')
    return third?.kind === 'constant'
      ? { property: String(primitiveOf(other)), expected: primitiveOf(third) }
      : undefined;
  if (test.op === 'instanceof')
    return {
      property: test.op,
      expected: classNameOf(other),
      ...(shapeOf(other)?.is === 'member' && { names: 'client' }),
    };
  const property = fieldNameOf(subject);
  if (test.op !== '===' || property === undefined || !other) return undefined;
  if (other.kind === 'constant') return { property, expected: primitiveOf(other) };
  if (other.kind !== 'term' || (other.op !== 'missing' && other.op !== 'throws')) return undefined;
  return {
    property: other.op === 'throws' ? other.op : property,
    expected: primitiveOf(other.args[0]),
    names: 'missing',
  };
}

/** How programs spell the flags of Kafka's errors, rightly or not. */
const FLAG_LIKE = /^(?:is)?(?:retr[iy]able|fatal|abortable|fenced|txnrequiresabort)$/i;
const NAME_LIKE = /^(?:KafkaJS|LibrdKafka|PLT_KFK_|ERR__)/;
const TYPE_LIKE = /KAFKA|BROKER|PRODUCER|TRANSACTION|TXN|FENC|EPOCH|COORDINATOR|LEADER|GROUP_/;
/** The codes below it are also gRPC's. */
const FIRST_TELLING_CODE = 40;
/** librdkafka's own codes are below it. */
const LAST_LOCAL_CODE = -100;
/** A consumer's calls raise these in the same handlers. */
const OF_CONSUMERS =
  /REBALANCE_IN_PROGRESS|UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|NOT_COORDINATOR_FOR_GROUP|GROUP_AUTHORIZATION_FAILED|GROUP_MAX_SIZE_REACHED|INCONSISTENT_GROUP_PROTOCOL|OFFSET_OUT_OF_RANGE/;

/** Whether a test can only be meant for the errors of a Kafka producer. */
export function isAboutKafka({ property, expected, names }: Question): boolean {
  if (property === 'instanceof' || names) return names !== undefined;
  if (typeof expected === 'number')
    return (
      expected <= LAST_LOCAL_CODE ||
      (expected >= FIRST_TELLING_CODE && rowByProtocolCode(expected) !== undefined)
    );
  if (typeof expected !== 'string') return isFlag(property) || FLAG_LIKE.test(property);
  return (
    !OF_CONSUMERS.test(expected) &&
    (rowByProtocolName(expected.replace(/^ERR_/, '')) !== undefined ||
      NAME_LIKE.test(expected) ||
      (property === 'type' && TYPE_LIKE.test(expected)))
  );
}

/** Whether a test names an error that a send raises, that an abort cures, and that the abort itself never raises. */
export function asksForFailedSend({ property, expected }: Question, abort: VariantTable): boolean {
  const send = variantTable(abort.client, 'send', abort.style);
  const isAmong = (table: VariantTable, mask: bigint): boolean =>
    variantsIn(table, mask).some(({ layers }) => layers.some(({ fields }) => fields[property] === expected));
  return (
    expected !== undefined &&
    isAmong(send, maskOf(send, 'retriable') | maskOf(send, 'abortable')) &&
    !isAmong(abort, abort.all)
  );
}

export function asksForAbortable({ property, expected }: Question): boolean {
  if (expected === undefined || expected === true)
    return property === 'isTxnRequiresAbort' || property === 'abortable';
  if (expected === false) return false;
  const row =
    typeof expected === 'number'
      ? rowByProtocolCode(expected)?.id
      : isRowId(expected)
        ? expected
        : rowByProtocolName(expected.replace(/^ERR_/, ''))?.id;
  return row !== undefined && categoryOf(row, 'abort') === 'producer-abortable';
}
