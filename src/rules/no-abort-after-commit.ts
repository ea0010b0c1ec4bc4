/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/transaction-end/abort-after-commit.ts
 */
import type { Finding } from '../analysis/result.ts';
import { profileOf } from '../clients/index.ts';
import { breaksOnFailedEnd } from '../clients/derived-facts.ts';
import { conditionalAbort } from '../fixes/rules/no-abort-after-commit/index.ts';
import { createRule } from './create-rule.ts';
import { keepsProducerAfterAbort, recoveryAdvice, servesConsumer } from './messages/recovery-advice.ts';
import { isInErrorCallback, passFailureOn, wordsOf } from './messages/wording.ts';
import { advice, capitalised, type Advice } from './messages/remedies.ts';

function messageIdOf({
  detail,
  client,
  isInConsumer,
}: Finding<'abort-after-commit'>): 'done' | 'doneInConsumer' | 'ended' | 'anyClient' | 'inDoubt' {
  switch (detail) {
    case 'done':
      return isInConsumer ? 'doneInConsumer' : 'done';
    case 'doubt':
      if (profileOf(client).behaviour.stuckAfterFailedEnd) return 'ended';
      return breaksOnFailedEnd(client) ? 'anyClient' : 'inDoubt';
  }
}

/** Adds the advice of `no-unguarded-abort`, which would report this abort as soon as this report is fixed. */
const andGuard = ({ isAbortUnguarded }: Finding): string =>
  isAbortUnguarded ? ", and catch the abort's own error" : '';

const guardSentence = ({ isAbortUnguarded }: Finding): string =>
  isAbortUnguarded ? " Catch and log the abort's own error." : '';

/** What to do if the abort fails. That is the simplest correction, so it comes first. */
function answerToRefusal(finding: Finding): string {
  if (!finding.isAbortUnguarded) return 'Recover if the abort fails, or abort only before the commit.';

  // A consumer is told to exit instead. A timer, a route or an error-first callback is not told to rethrow.
  const isRethrowRight = !servesConsumer(finding) && !finding.isLastHandler && !finding.isInRoute;
  return isRethrowRight && !isInErrorCallback(finding)
    ? "Catch the abort's own error, and still rethrow the commit's error."
    : "Catch the abort's own error, and recover from it.";
}

/** What to do about a commit that is in doubt. */
function adviceFor(finding: Finding): Advice {
  // The program hides the commit's error from its caller, or treats the records as unsent.
  if (finding.isRecovered) {
    const guard = finding.isAbortUnguarded
      ? "Catch the abort's own error, and keep handling the first. "
      : '';
    return `${guard}If the abort fails, ${wordsOf(finding).leaveRecords}, and still replace the producer or exit.`;
  }
  // KIP-1050 asks for an abort after a commit that fails with an abortable error, and its remedy says so.
  if (keepsProducerAfterAbort(finding)) {
    if (finding.isInRoute) return recoveryAdvice(finding);
    return advice`${capitalised(passFailureOn(finding, 'rethrow every error'))}. ${recoveryAdvice(finding)}`;
  }
  return advice`${answerToRefusal(finding)} ${recoveryAdvice(finding)}`;
}

export const noAbortAfterCommit = createRule({
  name: 'no-abort-after-commit',
  meta: {
    docs: {
      description:
        'disallow aborting after a commit that may have succeeded, or after any commit with kafkajs',
      preset: 'recommended',
    },
  },
  messages: {
    inDoubt: {
      problem: 'The commit {{at}} may have succeeded despite {{error}}, and this abort cannot undo it.',
      help: '{{advice}}',
    },
    anyClient: {
      problem: 'The commit {{at}} may have succeeded despite {{error}}, and this abort cannot undo it.',
      help: '{{advice}}',
    },
    ended: {
      problem: '{{client}} cannot abort after the commit {{at}} fails, even with {{error}}.',
      help: '{{advice}}',
    },
    done: {
      problem: 'This abort can run after the commit {{at}} has succeeded, when there is nothing to abort.',
      help: 'Abort only if the commit has not been called{{andGuard}}.',
    },
    doneInConsumer: {
      problem: 'This abort can run after the commit {{at}} has succeeded.',
      help: 'Move the code after the commit into its own `try`, and do not rethrow its errors: the consumer would process the record again.{{guard}}',
    },
  },
  fixes: ['checkActive', 'checkActiveAndLog'],
  kinds: ['abort-after-commit'],
  message: (finding) => ({
    messageId: messageIdOf(finding),
    data: { advice: adviceFor(finding), andGuard: andGuard(finding), guard: guardSentence(finding) },
  }),
  candidates: conditionalAbort,
});
