/* Tests of errors that are never true, and tests of an abort's error for abortable errors. */
import { isFlag, neverOccurs } from '../clients/index.js';
import { variantsOf, type Fault } from '../domain/errors.js';
import { contains, type Site } from '../domain/sites.js';
import type { Fact } from '../domain/state.js';
import { fieldNameOf, isErrorPath, shapeOf, type Term, type Value } from '../domain/values.js';
import type { Entry, Machine } from '../engine/machine.js';
import type { Location } from '../ir/instructions.js';
import { readsProperty } from '../ir/property-reads.js';
import { classNameOf } from '../kafka/error-tests.js';
import type { Observer } from '../kafka/events.js';
import {
  categoryOf,
  isCanonicalName,
  isRowId,
  rowByProtocolCode,
  rowByProtocolName,
} from '../taxonomy/index.js';
import { type CheckContext } from './check.js';
import { callFrom } from './places.js';

/** What a test asks of an error. */
interface Question {
  /** The field, or `instanceof`; `throws` if the test reads a table that does not exist. */
  readonly property: string;
  readonly expected: string | number | boolean | undefined;
  /** It compares with a constant or a class of the client, or with one that the client lacks. */
  readonly names?: 'client' | 'missing';
}

export interface TestRecord extends Question {
  readonly site: Site;
  readonly faults: Map<Site, Fault>;
  readonly entries: Set<Entry | undefined>;
  canBeTrue: boolean;
  seesOtherErrors: boolean;
}

function primitiveOf(value: Value | undefined): Question['expected'] {
  return value?.kind === 'constant' && value.value !== null && typeof value.value !== 'bigint'
    ? value.value
    : undefined;
}

function questionOf(test: Term): Question | undefined {
  const [subject, other, third] = test.args;
  const flag = fieldNameOf(test);
  if (flag !== undefined) return isErrorPath(test) ? { property: flag, expected: undefined } : undefined;
  if (!isErrorPath(subject)) return undefined;
  if (test.op === 'findBy()')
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
const OF_CONSUMERS = /REBALANCE_IN_PROGRESS|UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|NOT_COORDINATOR_FOR_GROUP/;

/** Whether a test can only be meant for the errors of a Kafka producer. */
function isAboutKafka({ property, expected, names }: Question): boolean {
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

function asksForAbortable({ property, expected }: Question): boolean {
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

function isDead(record: TestRecord, seesAll: boolean): boolean {
  const { property, expected, canBeTrue, seesOtherErrors, faults } = record;
  if (canBeTrue || (typeof expected === 'string' && isCanonicalName(expected))) return false;
  const isPlainComparison = property !== 'instanceof' && expected !== undefined && NAMING.has(property);
  if (!isAboutKafka(record) && (seesOtherErrors || !isPlainComparison)) return false;

  return (
    seesAll ||
    [...faults.values()].every(
      ({ call }) =>
        call && (record.names === 'missing' || neverOccurs(call.table.client, property, expected ?? true)),
    )
  );
}

/** Whether the function around a test may also be called by code that has nothing to do with transactions. */
function isCalledUnseen({ project }: Machine, { at }: Site): boolean {
  const module = project.moduleOf(at.file);
  const name = module?.functions.findLast((fn) => fn.name !== undefined && contains(fn.at, at))?.name;
  if (module !== project.linted || name === undefined || module.exports.has(name)) return true;
  return module.functions.some(
    (fn) => fn.depth === 1 && fn.names.has(name) && fn.kind !== 'constructor' && !project.isRelevant(fn),
  );
}

const NAMING: ReadonlySet<string> = new Set(['name', 'type', 'code']);

/** Fills `records` with every test of an operation's error, by its place. */
export function errorChecks(
  { m, tests, report }: CheckContext,
  records: Map<Location, TestRecord>,
): Observer {
  /** The tests for abortable errors, in their calling contexts, and the operations whose errors reach each. */
  const abortable = new Map<Site, { readonly question: Question; readonly faults: Map<string, Fault> }>();
  const withEscapes = new Set<Entry | undefined>();
  return {
    operation({ session }) {
      if (session.isEscaped) withEscapes.add(m.entry);
    },
    tested(state, test, at, isBranch) {
      const question = questionOf(test);
      const isFlagTest = fieldNameOf(test) !== undefined;
      // A comparison is recorded where it is computed, and a flag where it is read.
      if (!question || isBranch !== isFlagTest) return;
      const site = isFlagTest ? (test.site ?? at) : at;
      const record = records.get(site.at) ?? {
        ...question,
        site,
        faults: new Map<Site, Fault>(),
        entries: new Set(),
        canBeTrue: false,
        seesOtherErrors: false,
      };
      records.set(site.at, record);
      const error = state.errors.find(({ bit }) => bit === test.taint);
      const [first] = error?.faults ?? [];
      record.seesOtherErrors ||=
        !error?.table || !first?.handler || (!contains(first.handler.at, site.at) && isCalledUnseen(m, site));
      if (!error?.table || !first) return;
      // A flag is often tested once more than needed, and an error is often identified by two of its fields.
      const { yes } = tests.answers(test, error);
      const isSynonym = ({ term }: Fact): boolean =>
        yes !== 0n &&
        questionOf(term)?.property !== question.property &&
        tests.answers(term, error).yes === yes;
      const variants = isFlagTest || state.facts.some(isSynonym) ? error.table.all : variantsOf(error);
      record.canBeTrue ||= question.names !== 'missing' && (variants & ~tests.answers(test, error).no) !== 0n;
      record.entries.add(m.entry);
      for (const fault of error.faults) record.faults.set(fault.site, fault);
      if (!asksForAbortable(question) && tests.declaredCategory(question.expected) !== 'producer-abortable')
        return;
      const entry = abortable.get(site) ?? { question, faults: new Map<string, Fault>() };
      abortable.set(site, entry);
      entry.faults.set(error.table.operation, first);
    },
    finish() {
      const quote = ({ property, expected, names }: Question): Record<string, string> => ({
        property,
        spelling: String(expected ?? property),
        ...(names === 'missing' && property !== 'throws' && { missing: 'true' }),
      });
      for (const [site, { question, faults }] of abortable) {
        const fault = faults.get('abort');
        const isShared = [...(records.get(site.at)?.faults.values() ?? [])].some(
          ({ call }) => call?.table.operation !== 'abort',
        );
        if (!fault?.call || faults.size > 1) continue;
        const { client } = fault.call.table;
        report({
          kind: 'abortable-test',
          detail: isShared ? 'shared' : '',
          site: callFrom(fault.handler, site),
          offender: site,
          client,
          operation: 'abort',
          call: fault.site,
          fault,
          quoted: quote(question),
        });
      }
      for (const record of m.limits.length === 0 ? records.values() : []) {
        const [fault] = record.faults.values();
        // A classifier in another file, and unknown code that gets the transaction, may bring the errors of other operations.
        const seesAll =
          record.site.at.file === m.project.linted.file &&
          // A search through nested errors is not followed to its end.
          !readsProperty(m.project.linted.functions, 'errors') &&
          ![...record.entries].some((entry) => withEscapes.has(entry));
        const isOwnField =
          !NAMING.has(record.property) && m.project.propertyWriters(record.property).length > 0;
        record.seesOtherErrors ||= [...record.faults.values()].some(
          ({ handler }) => handler && m.ownErrorHandlers.has(handler),
        );
        if (!fault?.call || isOwnField || tests.declaredCategory(record.expected) || !isDead(record, seesAll))
          continue;
        const { client, operation } = fault.call.table;
        report({
          kind: 'dead-test',
          site: record.site,
          client,
          operation,
          call: fault.site,
          quoted: quote(record),
        });
      }
    },
  };
}
