/*
 * Rule: no-abortable-handling-around-abort
 *
 * Reports a test for abortable errors that only the errors of an abort reach. error-checks.ts collects the
 * tests. If the test is in a classifier that also serves other operations, or that selects the errors after
 * which the abort is resumed, it is reported only if it leads to a second abort.
 *
 * Reported:
 *   await tx.abort().catch((error) => {
 *     if (error.name === 'TransactionAbortableException') return tx.abort();
 *     throw error;
 *   });
 * Accepted:
 *   await tx.abort();
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Location } from '../../ir/instructions.ts';
import { reportError, type CheckContext } from '../check.ts';
import { callFrom, userSite } from '../queries/report-sites.ts';
import { quotedPartsOf, seemsToAskForAbortable, type Question } from '../error-tests/tested-properties.ts';
import { hasSecondAbort, useOfCurriedHandler } from './unreached-abort.ts';
import type { TestRecord } from '../error-tests/test-record.ts';

/** A test for abortable errors, in one calling context. */
export interface AbortableTest {
  readonly site: Site;
  readonly question: Question;
  readonly record: TestRecord;
  /** One origin for each operation whose errors reach it. */
  readonly origins: Map<string, ErrorOrigin>;
}

/** What the handlers do with the errors of aborts, apart from testing for abortable ones. */
export interface AbortHandling {
  /**
   * The calls of functions that tested an abort's error before the abort was retried. They are keyed by
   * location, so all levels of a recursion count as one call.
   */
  readonly beforeRetry: Set<Location | undefined>;
  /**
   * The calls from a handler to a classifier, that is, to code that also tests for Kafka errors other than
   * abortable ones.
   */
  readonly classifiers: Set<Site>;
  /** For each test, the handlers in which it only leads to a rethrow if it is true. */
  readonly rethrowing: Map<Location, Set<Location | undefined>>;
  /** The aborts after whose failure the program compares something with a tag such as `'fatal'`. */
  readonly withReadTag: Set<Site>;
}

/** Only a `mistake` is reported. */
type Verdict =
  | { readonly is: 'mistake'; readonly origin: ErrorOrigin }
  | { readonly is: 'for-other-errors' }
  /** If `mayRepeatAbort`, abortable-run.ts finds out whether an abortable error would be aborted again. */
  | { readonly is: 'in-classifier'; readonly isShared: boolean; readonly mayRepeatAbort: boolean };

/** The errors of operations other than an abort that reach a test, in any calling context. */
const otherOriginsOf = ({ record }: AbortableTest): ErrorOrigin[] =>
  [...record.origins.values()].filter(({ call }) => call?.table.operation !== 'abort');

/** Whether a test is in a call that has examined an abort's error before the abort was retried. */
const precedesAbortRetry = ({ site }: AbortableTest, { beforeRetry }: AbortHandling): boolean =>
  beforeRetry.has(userSite(site).caller?.at);

/**
 * Whether a test is a harmless part of a classifier, whose abortable branch is meant for other operations:
 *   const kindOf = (e) => (e.isTxnRequiresAbort ? 'abortable' : e.isRetriable ? 'retriable' : 'fatal');
 */
function isInHarmlessClassifier(
  interpreter: Interpreter,
  test: AbortableTest,
  origin: ErrorOrigin,
  handling: AbortHandling,
): boolean {
  const call = callFrom(origin.handler, test.site);
  if (!handling.classifiers.has(call)) return false;

  const isShared = otherOriginsOf(test).length > 0;
  const isInHelper = call !== test.site; // the test is not written in the handler itself
  // `if (kindOf(error) === 'retriable') continue;` repeats the abort after a timeout, which resumes it.
  if (precedesAbortRetry(test, handling)) return isShared || isInHelper;
  // `await producer.abort().catch((error) => { if (kindOf(error) === 'fatal') process.exit(1); })`
  return isShared && !hasSecondAbort(interpreter, origin, test.site);
}

/** Whether the function of a handler turns every error into a result. */
function alwaysReturns({ project }: Interpreter, handler: Site | undefined): boolean {
  const fn =
    handler && project.moduleOf(handler.at.file)?.functions.findLast(({ at }) => encloses(at, handler.at));
  return fn?.blocks.every(({ terminator }) => terminator.op !== 'throw') === true;
}

export function verdictOn(interpreter: Interpreter, test: AbortableTest, handling: AbortHandling): Verdict {
  const origin = test.origins.get('abort');
  // In `try { await (isAborting ? tx.abort() : tx.commit()); } catch …`, the test may be for the commit.
  if (!origin?.call || test.origins.size > 1) return { is: 'for-other-errors' };

  const others = otherOriginsOf(test);
  const isInSharedHandler = others.some(({ handler }) => handler?.at === origin.handler?.at);
  // A retry helper serves the commit and the abort, and gives up after an abortable error:
  //   catch (error) { if (error.name === 'TransactionAbortableException' || left === 0) throw error; }
  if (isInSharedHandler && handling.rethrowing.get(test.site.at)?.has(origin.handler?.at)) {
    return { is: 'for-other-errors' };
  }

  // One helper tags the errors of every operation, and nothing reads the tag of the abort's:
  //   catch (cause) { return { ok: false, tag: isAbortable(cause) ? 'abortable' : 'fatal', cause }; }
  const onlyTags = isInSharedHandler && alwaysReturns(interpreter, origin.handler);
  if (onlyTags && !handling.withReadTag.has(origin.site)) {
    return { is: 'in-classifier', isShared: true, mayRepeatAbort: true };
  }

  if (!isInHarmlessClassifier(interpreter, test, origin, handling)) return { is: 'mistake', origin };
  const mayRepeatAbort = precedesAbortRetry(test, handling) || isInSharedHandler;
  return { is: 'in-classifier', isShared: others.length > 0, mayRepeatAbort };
}

export function reportAbortableTest(context: CheckContext, test: AbortableTest, origin: ErrorOrigin): void {
  const { site, question } = test;
  const isShared = otherOriginsOf(test).length > 0;
  // With `.catch(ignoring(name))`, the report is at that call, since the factory may serve other errors too.
  const handlerUse = useOfCurriedHandler(context.interpreter, origin);
  // The path has not taken the abortable branch, so its choices would mislead in the trace.
  const withoutChoices = { ...origin, choices: [] };
  reportError(context, withoutChoices, {
    kind: 'abortable-test',
    detail: isShared || handlerUse ? 'shared' : 'own',
    site: handlerUse ?? callFrom(origin.handler, site),
    offender: site,
    isGuessed: seemsToAskForAbortable(question),
    // `error.abortable === true` is a check for `abortable`.
    quoted: quotedPartsOf(question.expected === true ? { ...question, expected: undefined } : question),
  });
}
