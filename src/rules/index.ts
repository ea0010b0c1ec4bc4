import type { Rule } from './create-rule.ts';
import { noAbortAfterCommit } from './no-abort-after-commit.ts';
import { noAbortableHandlingAroundAbort } from './no-abortable-handling-around-abort.ts';
import { noBlockedPublisher } from './no-blocked-publisher.ts';
import { noCommitAfterFailedSend } from './no-commit-after-failed-send.ts';
import { noConcurrentTransactions } from './no-concurrent-transactions.ts';
import { noConsumerAutoCommit } from './no-consumer-auto-commit.ts';
import { noDeadErrorCheck } from './no-dead-error-check.ts';
import { noDefunctProducerReuse } from './no-defunct-producer-reuse.ts';
import { noFloatingTransactionCall } from './no-floating-transaction-call.ts';
import { noFutileRetry } from './no-futile-retry.ts';
import { noIgnoredFailure } from './no-ignored-failure.ts';
import { noOperationOutsideTransaction } from './no-operation-outside-transaction.ts';
import { noOutdatedRunner } from './no-outdated-runner.ts';
import { noParallelSends } from './no-parallel-sends.ts';
import { noReplayAfterCommit } from './no-replay-after-commit.ts';
import { noTransactionalSendRetry } from './no-transactional-send-retry.ts';
import { noUncheckedTransaction } from './no-unchecked-transaction.ts';
import { noUnguardedAbort } from './no-unguarded-abort.ts';
import { noUnrecoveredProducer } from './no-unrecovered-producer.ts';
import { requireApplicationRecoverablePath } from './require-application-recoverable-path.ts';
import { requireCompleteAnalysis } from './require-complete-analysis.ts';
import { requireMatchingOffsets } from './require-matching-offsets.ts';
import { requireNextOffset } from './require-next-offset.ts';
import { requireRewindAfterAbort } from './require-rewind-after-abort.ts';
import { requireTransactionEnd } from './require-transaction-end.ts';
import { validOperationOrder } from './valid-operation-order.ts';
import { validTransactionCall } from './valid-transaction-call.ts';
import { validTransactionalProducer } from './valid-transactional-producer.ts';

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
  'no-ignored-failure': noIgnoredFailure,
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
