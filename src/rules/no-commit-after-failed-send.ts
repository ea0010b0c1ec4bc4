/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/transaction-end/commit-after-failed-send.ts
 */
import { profileOf } from '../clients/index.ts';
import type { Finding } from '../analysis/result.ts';
import { breaksOnFailedSend } from '../clients/derived-facts.ts';
import { surfacedSend } from '../fixes/rules/no-commit-after-failed-send.ts';
import { createRule } from './create-rule.ts';
import { withRecovery } from './messages/recovery-advice.ts';
import { passErrorOn } from './messages/wording.ts';
import type { Advice } from './messages/remedies.ts';

const MESSAGE_IDS = { send: 'records', 'maybe-resent': 'lostOrDuplicated', offsets: 'offsets' } as const;

function adviceFor(finding: Finding): Advice {
  // Only `produce()` takes one record. A `send()` may have queued some of its messages before it failed.
  if (finding.detail === 'full' && profileOf(finding.client).recordArguments) {
    return 'Call `poll()`, wait, and produce the same record again until it is accepted. If you give up, abort instead of committing.';
  }
  if (finding.hasRunner) return 'Rethrow the error, so that the runner aborts the transaction.';
  if (finding.isInConsumer) return withRecovery(finding, 'Do not commit');
  // An installed package runs the transaction, so the user's code cannot abort it.
  if (finding.producerOwner !== undefined) return 'Rethrow the error, so that the transaction is aborted.';
  const abort = `Abort instead of committing, and ${passErrorOn(finding)}`;
  return breaksOnFailedSend(finding.client) ? withRecovery(finding, abort) : `${abort}.`;
}

export const noCommitAfterFailedSend = createRule({
  name: 'no-commit-after-failed-send',
  meta: {
    docs: {
      description: 'disallow committing a transaction after a failed send of records or offsets',
      preset: 'recommended',
    },
  },
  messages: {
    records: {
      problem: 'The commit {{at}} runs even if {{call}} fails with {{error}}, so records can be lost.',
      help: '{{advice}}',
    },
    lostOrDuplicated: {
      problem:
        'The commit {{at}} runs even if {{call}} fails with {{error}}, so records can be lost or duplicated.',
      help: '{{advice}}',
    },
    fullQueue: {
      problem: 'If the queue is full, {{call}} refuses a record, and the commit {{at}} runs without it.',
      help: '{{advice}}',
    },
    offsets: {
      problem:
        'The commit {{at}} runs even if {{call}} fails with {{error}}, so the input can be processed twice.',
      help: '{{advice}}',
    },
  },
  fixes: ['rethrow', 'removeCatch'],
  kinds: ['commit-after-failed-send'],
  message: (finding) => ({
    messageId: finding.detail === 'full' ? 'fullQueue' : MESSAGE_IDS[finding.detail],
    data: { advice: adviceFor(finding) },
  }),
  candidates: (context) => (context.finding.detail === 'full' ? [] : surfacedSend(context)),
});
