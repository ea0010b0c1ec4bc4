/*
 * The autofix "Restart the transaction". It keeps a retry, and gives each attempt a transaction of its own:
 *
 *     } catch (error) {
 *       if (error.name !== 'TimeoutException') throw error;
 *   +   await producer.abortTransaction();
 *   +   await producer.beginTransaction();
 *       await producer.send(record);
 *     }
 *
 * The abort discards everything in the transaction, so the conditions ensure that the resend replaces all
 * of it. They do not ask how callers handle a rejection, because a call that succeeded still succeeds.
 */
import { categoryOf, RETRIABLE_CATEGORIES, type Category } from '../../taxonomy/index.js';
import { isAwaited } from '../../support/syntax/usage.js';
import {
  DELAYS_SEND,
  HAS_STRAY_CALL,
  MAY_BE_ITERATOR,
  MAY_CHANGE_RECORD,
  OWN_PRODUCER,
  SAFE,
  SHARES_PRODUCER,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { FixContext, Unnamed } from '../candidate.js';
import { onlyLogsAfterSend } from './after-send.js';
import { restartEdits } from './edits.js';
import { hasJavaApi, implementsBegin } from './java-api.js';
import { lastFailureRejects } from './last-failure.js';
import { holdsOnlyThisSend } from './only-send.js';
import { allCallsOn } from './producer-calls.js';
import { retryOf, type Retry } from './retry.js';
import { sendsSameRecords } from './same-records.js';
import { isConstantDuring, sendsSingleRecord } from './single-record.js';
import { hasStrayCall } from './stray-calls.js';

const CURABLE: readonly Category[] = [...RETRIABLE_CATEGORIES, 'producer-abortable'];

/** Whether only retriable and abortable errors are retried. After others, a restart would fail too. */
function followsOnlyCurableErrors({ analysis, finding }: FixContext): boolean {
  const errors = analysis.retriedErrorsOf(finding.call);
  return (
    errors.length > 0 &&
    // A 'local' error is raised by the client itself, and has no category in the taxonomy.
    errors.every(({ row }) => row !== 'local' && CURABLE.includes(categoryOf(row, 'send')))
  );
}

const CONDITIONS = [
  followsOnlyCurableErrors,
  holdsOnlyThisSend,
  sendsSameRecords,
  lastFailureRejects,
  hasJavaApi,
];

/** A restart is automatic only if this file shows all the code that can reach its producer. */
function safetyForProducer(context: FixContext, { producer, begin }: Retry): Applicability {
  // A `class Bus { beginTransaction() { … } }` of this file may not behave like Java's producer.
  if (implementsBegin(context.sourceCode)) return OWN_PRODUCER;
  // An added `await` delays the send past a caller's next step, as in `publish(buffer); buffer.length = 0`.
  if (!isAwaited(begin)) return DELAYS_SEND;
  const calls = allCallsOn(context, producer);
  if (!calls) return SHARES_PRODUCER;
  return hasStrayCall(context, calls) ? HAS_STRAY_CALL : SAFE;
}

/** The restart for a resend, if it meets every condition. */
export function withRestart(given: FixContext): Unnamed[] {
  // The fix neither deletes nor skips a call, so `logger.info()` may count as a log line by its name alone.
  const context = { ...given, mayGuess: () => true };
  const retry = retryOf(context);
  if (!retry || !CONDITIONS.every((holds) => holds(context, retry))) return [];
  // Here such a guess could lose the record, so pass `given`, which notes it. `optionsFor` in offers.ts turns
  // a fix that rests on a noted guess into a suggestion.
  if (!onlyLogsAfterSend(given, retry)) return [];

  const change = restartEdits(context.sourceCode, retry);
  const applicability = weakest(
    safetyForProducer(context, retry),
    sendsSingleRecord(context, retry.send) ? SAFE : MAY_BE_ITERATOR,
    retry.send.arguments.every((record) => isConstantDuring(context, retry, record))
      ? SAFE
      : MAY_CHANGE_RECORD,
  );
  return change ? [{ change, applicability, autofix: { is: 'restart' } }] : [];
}
