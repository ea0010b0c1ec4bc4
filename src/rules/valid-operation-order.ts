/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/transaction-end/refused-call.ts
 * - checks/usage/invalid-order.ts
 * - checks/usage/never-begins.ts
 * - checks/usage/never-connected.ts
 * - checks/usage/use-after-abort.ts
 */
import type { Finding } from '../analysis/result.ts';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../clients/derived-facts.ts';
import { isRefusal } from '../clients/refusal.ts';
import { createRule } from './create-rule.ts';
import { mayLoseRecordAfterAbort, recoveryAdvice, withRecovery } from './messages/recovery-advice.ts';
import { wordsOf } from './messages/wording.ts';
import { askingFor, type Advice } from './messages/remedies.ts';

const MESSAGE_IDS = {
  'not-connected': 'notConnected',
  'not-initialised': 'notInitialised',
  'second-init': 'secondInit',
  'not-begun': 'notBegun',
  'no-consumer': 'noConsumer',
  'no-transaction': 'noTransaction',
  'after-abort': 'afterAbort',
  'pending-commit': 'pendingCommit',
  'pending-abort': 'pendingAbort',
  ended: 'ended',
  'ended-before': 'endedBefore',
} as const;

function adviceAfterAbort(finding: Finding): Advice {
  if (finding.isInConsumer) return recoveryAdvice(finding);
  // After an abortable or configuration error, the commit has certainly not succeeded.
  const isRefused = !breaksOnFailedEnd(finding.client) && isRefusal({ ...finding, operation: 'commit' });
  if (finding.failure === 'commit' && !isRefused) {
    return `Rethrow the error after the abort. The commit may have succeeded, so ${wordsOf(finding).leaveRecords}.`;
  }
  if (breaksOnFailedSend(finding.client) || mayLoseRecordAfterAbort(finding)) {
    return withRecovery(finding, 'Rethrow after the abort');
  }
  return askingFor(
    'resend',
    'Rethrow the error after the abort, or begin a new transaction and send all of the aborted records again.',
  );
}

/** Whether a call ends a transaction again. Advice to make it earlier could turn an abort into a commit. */
const isSecondEnd = ({ detail, operation }: Finding): boolean =>
  detail === 'ended' && (operation === 'commit' || operation === 'abort');

export const validOperationOrder = createRule({
  name: 'valid-operation-order',
  meta: {
    docs: {
      description: 'require operations to be called in an order that the producer accepts',
      preset: 'recommended',
    },
  },
  messages: {
    notConnected: {
      problem: '{{method}} is called before the producer is connected.',
      help: 'Wait for `connect()` first.',
    },
    notInitialised: {
      problem: '{{method}} is called before transactions are initialised.',
      help: 'Wait for `initTransactions()` first.',
    },
    notBegun: {
      problem: '{{method}} is called before the transaction has begun.',
      help: 'Call it in the callback of `beginTransaction()`.',
    },
    noConsumer: {
      problem: '{{method}} is refused, because the consumer has not been added to this transaction.',
      help: 'Await `addConsumer(consumer)` first, in each transaction.',
    },
    secondInit: {
      problem: 'Transactions are already initialised on this producer.',
      help: 'Call {{method}} only once.',
    },
    noTransaction: {
      problem: '{{method}} is called on a transactional producer that has no open transaction.',
      help: 'Begin a transaction first.',
    },
    afterAbort: {
      problem: '{{method}} can run after the abort {{at}}, when no transaction is open.',
      help: '{{advice}}',
    },
    pendingCommit: {
      problem:
        '{{method}} is refused after the commit {{at}} has timed out, because that commit is still pending.',
      help: '{{afterFailedCommit}}{{recovery}}',
    },
    pendingAbort: {
      problem:
        '{{method}} is refused after the abort {{at}} has timed out, because that abort is still pending.',
      help: '{{recovery}}',
    },
    ended: {
      problem: '{{method}} is called on a transaction that ended {{at}}.',
      help: 'Call it before the transaction ends, or begin a new one.',
    },
    endedTwice: {
      problem: '{{method}} is called on a transaction that ended {{at}}.',
      help: 'End the transaction only once: return or throw after its first commit or abort.',
    },
    endedBefore: {
      problem: 'When this function runs again, it reuses the transaction that it ended {{at}}.',
      help: 'Begin a new transaction each time.',
    },
  },
  kinds: ['invalid-order'],
  message: (finding) => ({
    messageId: isSecondEnd(finding) ? 'endedTwice' : MESSAGE_IDS[finding.detail],
    data: { advice: adviceAfterAbort(finding) },
  }),
});
