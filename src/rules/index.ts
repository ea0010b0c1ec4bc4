import type { Rule } from './create-rule.js';
import { noAbortAfterCommit } from './no-abort-after-commit.js';
import { noAbortableHandlingAroundAbort } from './no-abortable-handling-around-abort.js';
import { noBlockedPublisher } from './no-blocked-publisher.js';
import { noCommitAfterFailedSend } from './no-commit-after-failed-send.js';
import { noConcurrentTransactions } from './no-concurrent-transactions.js';
import { noConsumerAutoCommit } from './no-consumer-auto-commit.js';
import { noDeadErrorCheck } from './no-dead-error-check.js';
import { noDefunctProducerReuse } from './no-defunct-producer-reuse.js';
import { noFloatingTransactionCall } from './no-floating-transaction-call.js';
import { noFutileRetry } from './no-futile-retry.js';
import { noOperationOutsideTransaction } from './no-operation-outside-transaction.js';
import { noOutdatedRunner } from './no-outdated-runner.js';
import { noParallelSends } from './no-parallel-sends.js';
import { noReplayAfterCommit } from './no-replay-after-commit.js';
import { noTransactionalSendRetry } from './no-transactional-send-retry.js';
import { noUncheckedTransaction } from './no-unchecked-transaction.js';
import { noUnguardedAbort } from './no-unguarded-abort.js';
import { noUnrecoveredProducer } from './no-unrecovered-producer.js';
import { requireApplicationRecoverablePath } from './require-application-recoverable-path.js';
import { requireCompleteAnalysis } from './require-complete-analysis.js';
import { requireMatchingOffsets } from './require-matching-offsets.js';
import { requireNextOffset } from './require-next-offset.js';
import { requireRewindAfterAbort } from './require-rewind-after-abort.js';
import { requireTransactionEnd } from './require-transaction-end.js';
import { validOperationOrder } from './valid-operation-order.js';
import { validTransactionCall } from './valid-transaction-call.js';
import { validTransactionalProducer } from './valid-transactional-producer.js';

/** Every rule, by name. */
export const rules = {
  'no-abort-after-commit': noAbortAfterCommit,
  'no-abortable-handling-around-abort': noAbortableHandlingAroundAbort,
  'no-blocked-publisher': noBlockedPublisher,
  'no-commit-after-failed-send': noCommitAfterFailedSend,
  'no-concurrent-transactions': noConcurrentTransactions,
  'no-consumer-auto-commit': noConsumerAutoCommit,
  'no-dead-error-check': noDeadErrorCheck,
  'no-defunct-producer-reuse': noDefunctProducerReuse,
  'no-floating-transaction-call': noFloatingTransactionCall,
  'no-futile-retry': noFutileRetry,
  'no-operation-outside-transaction': noOperationOutsideTransaction,
  'no-outdated-runner': noOutdatedRunner,
  'no-parallel-sends': noParallelSends,
  'no-replay-after-commit': noReplayAfterCommit,
  'no-transactional-send-retry': noTransactionalSendRetry,
  'no-unchecked-transaction': noUncheckedTransaction,
  'no-unguarded-abort': noUnguardedAbort,
  'no-unrecovered-producer': noUnrecoveredProducer((): Rule[] => Object.values(rules)),
  'require-application-recoverable-path': requireApplicationRecoverablePath,
  'require-complete-analysis': requireCompleteAnalysis,
  'require-matching-offsets': requireMatchingOffsets,
  'require-next-offset': requireNextOffset,
  'require-rewind-after-abort': requireRewindAfterAbort,
  'require-transaction-end': requireTransactionEnd,
  'valid-operation-order': validOperationOrder,
  'valid-transaction-call': validTransactionCall,
  'valid-transactional-producer': validTransactionalProducer,
} as const satisfies Readonly<Record<string, Rule>>;

/** The name of a rule. */
export type RuleName = keyof typeof rules;
