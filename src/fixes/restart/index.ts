/*
 * The fix "Restart the transaction". It keeps a retry, and gives each attempt a transaction of its own:
 *
 *     } catch (error) {
 *       if (error.name !== 'TimeoutException') throw error;
 *   +   await producer.abortTransaction();
 *   +   await producer.beginTransaction();
 *       await producer.send(record);
 *     }
 *
 * The abort discards everything in the transaction, so the conditions ensure that the resend replaces all
 * of it. restart-tier.ts decides whether `--fix` applies it.
 */
import { categoryOf, RETRIABLE_CATEGORIES, type Category } from '../../taxonomy/index.ts';
import type { FixContext, Unnamed } from '../candidate.ts';
import { onlyLogsAfterSend } from './after-send.ts';
import { restartEdits } from './edits.ts';
import { hasJavaApi } from './java-api.ts';
import { lastFailureRejects } from './last-failure.ts';
import { holdsOnlyThisSend } from './only-send.ts';
import { safetyOfRestart } from './restart-tier.ts';
import { retryOf } from './retry.ts';
import { sendsSameRecords } from './same-records.ts';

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
  if (!change) return [];
  return [{ change, applicability: safetyOfRestart(context, retry), autofix: { is: 'restart' } }];
}
