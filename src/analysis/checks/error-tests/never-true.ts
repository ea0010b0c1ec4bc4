/*
 * Finds the branches that test for an error by a name which the client does not use there, such as
 * `error.type === 'REQUEST_TIMED_OUT'` after a kafkajs send. A second run lets some errors pass these tests,
 * to see what their authors meant to happen.
 *
 * The errors of a send are judged in each calling context, because clients wrap them: a classifier may work
 * for a commit, and never for a send. After any other operation, a test that can be true in some other
 * context is assumed to be meant for that context.
 */
import { profileOf } from '../../../clients/index.ts';
import { DoubtReason } from '../../domain/doubts.ts';
import { variantsOf, type ErrorOrigin } from '../../domain/errors.ts';
import { looksLikeKafkaErrorTest } from '../../name-guesses/errors.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { fieldNameOf, type Term, type Value } from '../../domain/values.ts';
import { maskOf, type VariantTable } from '../../domain/variants.ts';
import { isHandledForFramework } from '../../engine/servers/error-handlers.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { hasFollowedErrorsTo } from '../../engine/limits/gaps.ts';
import type { Location } from '../../ir/instructions.ts';
import { unknownVariants } from '../../kafka/errors/effects.ts';
import type { AssumedPasses } from '../../kafka/errors/error-tests.ts';
import type { Observer } from '../../kafka/events.ts';
import { isCanonicalName, isRetriable, RETRIABLE_CATEGORIES } from '../../../taxonomy/index.ts';
import type { CheckContext } from '../check.ts';
import { userSite } from '../queries/report-sites.ts';
import {
  alternativesOf,
  categoryAskedFor,
  isAboutKafka,
  isOwnField,
  questionOf,
  wordsOfTest,
} from './tested-properties.ts';

/** A branch on the error of an operation, in one calling context. */
export interface ErrorBranch {
  /**
   * The locations of the comparisons and flag reads that make up its condition. They may be in a classifier
   * function or a list.
   */
  readonly tests: ReadonlySet<Location>;
  /** Whether it tests for a Kafka error, but no error that reaches it can pass. */
  readonly isNeverTrue: boolean;
}

interface BranchRecord {
  readonly condition: Term;
  readonly tests: Set<Location>;
  readonly handlers: Set<Site | undefined>;
  canBeTrue: boolean;
  followsSend: boolean;
}

/** Identifies a branch and its calling context in all runs of a module. */
export const branchKey = (site: Site): string =>
  [entrySiteOf(site), ...site.chain].map(({ at }) => `${at.file}:${at.start}-${at.end}`).join(' ');

/** Compares the sites of two runs of a module. */
export const isSamePlace = (a: Site | undefined, b: Site | undefined): boolean =>
  a !== undefined && b !== undefined && branchKey(a) === branchKey(b);

/**
 * Whether a test seems to be written for a Kafka error, judging by the names in it.
 *
 * @param seesOtherErrors - The errors of other code reach the test too, and it may be meant for those.
 */
function isMeantForKafka(interpreter: Interpreter, test: Term, seesOtherErrors: boolean): boolean {
  const question = questionOf(test);
  // The test is for a class of the project, or for a name of KIP-1050, which wrappers port to every client.
  if (test.args.some(({ kind }) => kind === 'closure') || isCanonicalName(String(question?.expected))) {
    return false;
  }
  if (question && isOwnField(interpreter, question)) return false; // it is for the project's own errors
  if (question && isAboutKafka(question)) return true;
  // A test that names no error counts only if it is a method call or `instanceof`. Others, such as
  // `error.abortable === undefined`, check on purpose whether a field is missing.
  if (!question && !['method', 'instanceof'].includes(test.op)) return false;
  return looksLikeKafkaErrorTest(wordsOfTest(test), seesOtherErrors);
}

/** Fills `branches` with every branch on an operation's error, by its {@link branchKey}. */
export function errorBranches(
  { interpreter, tests }: CheckContext,
  branches: Map<string, ErrorBranch>,
): Observer {
  const records = new Map<Site, BranchRecord>();
  const computedAt = new Map<Value, Location>();
  /** An imported function that runs and handles a whole transaction is judged in its own file. */
  const isImported = ({ site, begin, handler }: ErrorOrigin): boolean =>
    begin !== undefined &&
    [userSite(site), handler].every((place) => place?.at.file !== interpreter.project.linted.file) &&
    interpreter.hasContract(begin);

  return {
    tested(state, condition, site, isBranch) {
      if (!isBranch) {
        computedAt.set(condition, site.at);
        return;
      }
      const error = state.errors.find(({ bit }) => bit === condition.taint);
      // Skip the application's own errors, and `error == null`, which does not ask which error it is.
      if (!error?.table || condition.op === 'nullish' || error.origins.every(isImported)) return;
      if (isHandledForFramework(error, site)) return; // the errors of other routes may pass the test

      const record = records.get(site) ?? {
        condition,
        tests: new Set(),
        handlers: new Set(),
        canBeTrue: false,
        followsSend: false,
      };
      records.set(site, record);
      record.canBeTrue ||= (variantsOf(error) & ~tests.answers(condition, error).no) !== 0n;
      record.canBeTrue ||= alternativesOf(condition).some((test) => tests.respellingIn(test, error));
      record.followsSend ||= error.table.operation === 'send';
      for (const { handler } of error.origins) record.handlers.add(handler);
      for (const test of alternativesOf(condition)) {
        // A flag such as `error.retriable` has the site of its read. A comparison was recorded above.
        const at = fieldNameOf(test) === undefined ? computedAt.get(test) : test.site?.at;
        record.tests.add(at ?? site.at);
      }
    },
    finish() {
      const passable = [...records.values()].filter(({ canBeTrue }) => canBeTrue);
      const liveTests = new Set(passable.flatMap((record) => [...record.tests]));
      for (const [site, { condition, tests: places, handlers, canBeTrue, followsSend }] of records) {
        // The analysis may have missed the error that passes the test.
        if (!hasFollowedErrorsTo(interpreter, site.at)) continue;

        const key = branchKey(site);
        const seesOtherErrors = [...handlers].some(
          (handler) => handler && interpreter.applicationErrorHandlers.has(handler),
        );
        const isMeantForOtherContext = !followsSend && !places.isDisjointFrom(liveTests);
        // Several sites can have one key. The branch is never true only if that holds for each of them.
        const isNeverTrue =
          !canBeTrue &&
          !isMeantForOtherContext &&
          branches.get(key)?.isNeverTrue !== false &&
          alternativesOf(condition).some((test) => isMeantForKafka(interpreter, test, seesOtherErrors));
        branches.set(key, { tests: places, isNeverTrue });
      }
    },
  };
}

/** The variants that are also in `wanted`, or all of them if none is. */
const narrowedIfPossible = (variants: bigint, wanted: bigint): bigint => variants & wanted || variants;

/** Of the `named` variants, those that one test may be meant for. */
function variantsMeantBy(test: Term, table: VariantTable, named: bigint): bigint {
  const category = categoryAskedFor(test, table.operation);
  if (!category) return named;
  // Once the test is corrected, it is right to wait for a full queue.
  if (category === 'before-send') return 0n;
  if (!isRetriable(category)) return narrowedIfPossible(named, maskOf(table, category));
  // It is also right to resume an abort that has timed out.
  if (table.operation === 'abort' && profileOf(table.client).behaviour.resumesAbort) return 0n;
  return narrowedIfPossible(named, maskOf(table, ...RETRIABLE_CATEGORIES));
}

/**
 * Of the variants in `mask`, those that a condition may be meant for. The unknown error is never among them.
 */
function intendedVariants(condition: Term, table: VariantTable, mask: bigint): bigint {
  const named = mask & table.raised & ~unknownVariants(table) & ~table.beforeSend;
  return alternativesOf(condition).reduce((all, test) => all | variantsMeantBy(test, table, named), 0n);
}

/** The never-true branch that an error origin was let through in the second run, if any. */
export const assumedBranchOf = ({ doubt }: ErrorOrigin): Site | undefined =>
  doubt?.reason === DoubtReason.NeverTrue ? doubt.site : undefined;

/**
 * Lets errors pass the branches that the first run found to be never true. In
 * `error.retriable && error.code === 7`, the first run never reached the second test, so errors that are let
 * through the first are let through the second too.
 */
export function assumedPasses(isNeverTrue: ReadonlyMap<string, boolean>): AssumedPasses {
  return (condition, site, origin) => {
    const isAssumed =
      isNeverTrue.get(branchKey(site)) ??
      (assumedBranchOf(origin) !== undefined && alternativesOf(condition).some(questionOf));
    return isAssumed && origin.call ? intendedVariants(condition, origin.call.table, origin.mask) : 0n;
  };
}
