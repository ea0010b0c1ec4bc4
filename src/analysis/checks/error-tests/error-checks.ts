/*
 * Rules: no-dead-error-check and no-abortable-handling-around-abort
 *
 * Collects the tests on errors, and what reaches each. dead-tests.ts then reports those that are never true,
 * and abortable-tests.ts those that look for abortable errors in the error of an abort.
 *
 * Reported:
 *   await tx.send(record).catch((error) => {
 *     if (error.type === 'PRODUCER_FENCED') console.error('fenced');
 *     throw error;
 *   });
 *   await tx.abort().catch((error) => {
 *     if (error.name === 'TransactionAbortableException') return tx.abort();
 *     throw error;
 *   });
 * Accepted:
 *   await tx.send(record).catch((error) => {
 *     if (error.type === 'INVALID_PRODUCER_EPOCH') console.error('fenced');
 *     throw error;
 *   });
 *   await tx.abort();
 */
import { has, Status, variantsOf, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { Fact, State } from '../../domain/state.ts';
import { constantTextOf, fieldNameOf, ownersOf, type Term, type Value } from '../../domain/values.ts';
import type { VariantTable } from '../../domain/variants.ts';
import { isHandledForFramework } from '../../engine/servers/error-handlers.ts';
import type { Entry } from '../../engine/interpreter.ts';
import type { Block, Location } from '../../ir/instructions.ts';
import type { ErrorTests } from '../../kafka/errors/error-tests.ts';
import type { Observer } from '../../kafka/events.ts';
import { isCanonicalName, REPEATED_ABORT } from '../../../taxonomy/index.ts';
import type { CheckContext } from '../check.ts';
import { callFrom, userSite } from '../queries/report-sites.ts';
import {
  asksForAbortable,
  asksForFailedSend,
  isAboutKafka,
  questionOf,
  questionWithGuess,
  seemsToAskForAbortable,
  type Question,
} from './tested-properties.ts';
import { onlyThrows } from '../failed-abort/unreached-abort.ts';
import {
  reportAbortableTest,
  verdictOn,
  type AbortableTest,
  type AbortHandling,
} from '../failed-abort/abortable-tests.ts';
import { maySeeOtherErrors, reportIfDead } from './dead-tests.ts';
import type { TestRecord } from './test-record.ts';

/**
 * Whether an error left one of `calls` before it was caught. In `save().catch(…)`, `save()` runs outside a
 * `try`, where the analysis does not follow the application's own errors. The handler gets those too.
 */
const leftCallBeforeCatch = (calls: ReadonlySet<Site>, { site, handler }: ErrorOrigin): boolean =>
  site.chain.some((call) => calls.has(call) && !handler?.chain.includes(call));

function newRecord(question: Question, test: Term, site: Site): TestRecord {
  const owners = ownersOf(test);
  const isRunnerError = owners.some((owner) => owner.kind === 'term' && owner.op === 'wrapped');
  const part = owners.some((owner) => fieldNameOf(owner) === 'cause') ? 'cause' : 'error';
  const fields = owners.flatMap((owner) => fieldNameOf(owner) ?? []).reverse();

  // `fields` is `['cause', 'type']` for `error.cause.type`. `path` drops the last one, the tested property.
  // For the runner's error (a `wrapped` term) it also drops the first, the `cause` that holds the client's.
  const start = isRunnerError ? 1 : 0;
  const end = fields.at(-1) === question.property ? -1 : undefined;
  return {
    ...question,
    site,
    path: fields.slice(start, end),
    contexts: new Set(),
    origins: new Map(),
    entries: new Set(),
    ofRunner: isRunnerError ? part : undefined,
    canBeTrue: false,
    matchesSomeError: false,
    seesOtherErrors: false,
    mayRepeatAbort: false,
  };
}

/**
 * Whether a test can be true for some variant that reaches it. Harmless redundant tests are judged against
 * all variants of the operation instead: a test of a flag such as `error.retriable`, and one that repeats an
 * earlier test through another field, such as `type` after `code`.
 */
function canBeTrueFor(tests: ErrorTests, { facts }: State, test: Term, error: ErrorRecord): boolean {
  // An unidentified client may really use the name that the test spells.
  if (tests.respellingIn(test, error)) return true;
  const { yes, no } = tests.answers(test, error);
  const isSameTestOfOtherField = ({ term }: Fact): boolean =>
    yes !== 0n &&
    questionOf(term)?.property !== questionOf(test)?.property &&
    tests.answers(term, error).yes === yes;
  const isRedundant = (): boolean => test.op === 'field' || facts.some(isSameTestOfOtherField);
  const variants = error.table && isRedundant() ? error.table.all : variantsOf(error);

  // A guess about an earlier test must not make this one dead.
  const guessed = facts.reduce((all, { term }) => all | tests.answers(term, error).guessed, 0n);
  return ((variants | guessed) & ~no) !== 0n;
}

const isTestForAbortable = (tests: ErrorTests, question: Question): boolean =>
  asksForAbortable(question) ||
  seemsToAskForAbortable(question) ||
  tests.declaredCategory(question.expected) === REPEATED_ABORT.neverRaised;

/** Whether a test sorts the errors of an abort by something that Kafka or the client says about them. */
function classifiesAbortError(question: Question, table: VariantTable): boolean {
  if (table.operation !== 'abort') return false;
  // `words` stands for a test that is known only by its name, as `isTimeout(error)` is.
  if (question.property !== 'words' && !isAboutKafka(question)) return false;
  // `error.code === ERR__MSG_TIMED_OUT` is meant for a send's error, and never true for an abort's.
  if (asksForFailedSend(question, table)) return false;
  // An `instanceof` counts only with a class of KIP-1050, such as `ProducerFencedException`.
  return question.property !== 'instanceof' || isCanonicalName(String(question.expected));
}

/**
 * Returns an observer that records every test of an operation's error in `records`, by location, and reports
 * the wrong ones at the end.
 */
export function errorChecks(context: CheckContext, records: Map<Location, TestRecord>): Observer {
  const { interpreter, tests } = context;
  const abortable = new Map<Site, AbortableTest>();
  /** The entry points that pass a transaction to unknown code, whose errors may make a dead test true. */
  const escapingEntries = new Set<Entry | undefined>();
  /** The facts from which `verdictOn` tells a harmless test for abortable errors from a mistake. */
  const abortHandling: AbortHandling = {
    beforeRetry: new Set(),
    classifiers: new Set(),
    rethrowing: new Map(),
    withReadTag: new Set(),
  };
  /** The calls around an operation that no `try` encloses. See `leftCallBeforeCatch`. */
  const callsOutsideTry = new Set<Site>();
  /** Where each comparison was last computed. */
  const computedAt = new Map<Value, Site>();

  /** Notes `if (test) throw error`, which cannot repeat an abort. A `!` swaps the sides of the branch. */
  const noteRethrowingSide = (state: State, test: Value, yes: Block, no: Block): void => {
    if (test.kind !== 'term' || test.taint === 0) return; // no test of an error
    if (test.op === '!' && test.args[0]) noteRethrowingSide(state, test.args[0], no, yes);
    const site = test.site ?? computedAt.get(test);
    const handler = state.errors.find(({ bit }) => bit === test.taint)?.origins[0]?.handler;
    if (site && onlyThrows(interpreter, yes)) {
      abortHandling.rethrowing.getOrInsert(site.at, new Set()).add(handler?.at);
    }
  };

  const recordOf = (question: Question, test: Term, site: Site): TestRecord => {
    const record = records.getOrInsertComputed(site.at, () => newRecord(question, test, site));
    record.contexts.add(site);
    computedAt.set(test, site);
    return record;
  };

  /** Notes that the error of an operation reaches a test. */
  const noteTestedError = (record: TestRecord, test: Term, error: ErrorRecord, table: VariantTable): void => {
    // Unlike `canBeTrue`, this also counts the operation's errors that an earlier branch has taken away.
    record.matchesSomeError ||= (table.raised & tests.answers(test, error).yes) !== 0n;
    record.entries.add(interpreter.entry);
    for (const origin of error.origins) record.origins.set(origin.site, origin);
  };

  const noteAbortableTest = (
    record: TestRecord,
    question: Question,
    site: Site,
    table: VariantTable,
    origin: ErrorOrigin,
  ): void => {
    const test = abortable.getOrInsert(site, {
      site,
      question,
      record,
      origins: new Map<string, ErrorOrigin>(),
    });
    test.origins.set(table.operation, origin);
    // A test that the abort shares with a send is not reported here. But its branch may abort, so
    // abortable-run.ts tries it with an abortable error from the abort.
    record.mayRepeatAbort ||= test.origins.size > 1 && test.origins.has('abort');
  };

  /** Notes the calls that have tested the error of an earlier abort, on a path that aborts again. */
  const noteRepeatedAbort = ({ errors }: State): void => {
    for (const { table, origins } of errors) {
      if (table?.operation !== 'abort') continue;
      for (const { site } of origins.flatMap(({ choices }) => choices)) {
        abortHandling.beforeRetry.add(userSite(site).caller?.at);
      }
    }
  };

  return {
    branched(state, test, { yes, no }) {
      noteRethrowingSide(state, test, yes, no);
    },
    decided(state, operands) {
      if (!operands.some((operand) => constantTextOf(operand) !== undefined)) return;
      // Once the producer is replaced, a tag can only choose a response.
      if (state.errors.some((error) => has(error, Status.ClosedOrReplaced))) return;
      const abortError = state.errors.find(({ table }) => table?.operation === 'abort');
      for (const { site } of abortError?.origins ?? []) abortHandling.withReadTag.add(site);
    },
    operation({ session, operation, state, invocation }) {
      if (session.isEscaped) escapingEntries.add(interpreter.entry);
      for (let { frame } = invocation; frame; frame = frame.parent) {
        if (!frame.isInTry) callsOutsideTry.add(frame.site);
      }
      if (operation === 'abort') noteRepeatedAbort(state);
    },
    tested(state, test, at, isBranch) {
      const error = state.errors.find(({ bit }) => bit === test.taint);
      const question = questionWithGuess(test, tests.guessOf(test, error));
      const isFlagTest = fieldNameOf(test) !== undefined;
      // A comparison is recorded where it is computed, and a flag where it is read.
      if (!question || isBranch !== isFlagTest) return;

      const site = isFlagTest ? (test.site ?? at) : at;
      const record = recordOf(question, test, site);
      const first = error?.origins[0];
      // The tested value is not the error of a client's operation.
      if (!error?.table || !first) {
        record.seesOtherErrors = true;
        return;
      }

      // The application's own errors may come the same way if no handler was seen, or as in
      // `save().catch(…)`.
      record.seesOtherErrors ||= !first.handler || leftCallBeforeCatch(callsOutsideTry, first);
      // `words` stands for a test that is known only by its name, as `isAbortable(error)`. It may be true.
      // `missing` is a comparison with a constant that the client lacks, such as `ErrorCodes.FENCED`. It is
      // not.
      record.canBeTrue ||=
        question.property === 'words' ||
        (question.names !== 'missing' && canBeTrueFor(tests, state, test, error));
      // A framework's error handler also gets the errors of all other routes.
      if (isHandledForFramework(error, site)) {
        record.seesOtherErrors = true;
        return;
      }

      noteTestedError(record, test, error, error.table);
      if (isTestForAbortable(tests, question)) {
        noteAbortableTest(record, question, site, error.table, first);
      } else if (classifiesAbortError(question, error.table)) {
        abortHandling.classifiers.add(callFrom(first.handler, site));
      }
    },
    finish() {
      for (const test of abortable.values()) {
        const verdict = verdictOn(interpreter, test, abortHandling);
        if (verdict.is === 'mistake') reportAbortableTest(context, test, verdict.origin);
        if (verdict.is !== 'in-classifier') continue;
        test.record.mayRepeatAbort ||= verdict.mayRepeatAbort;
        // A classifier's test is not dead just because only an abort uses the classifier so far.
        test.record.canBeTrue ||= !verdict.isShared;
      }

      for (const record of records.values()) {
        record.seesOtherErrors ||= maySeeOtherErrors(interpreter, record);
        reportIfDead(context, record, escapingEntries);
      }
    },
  };
}
