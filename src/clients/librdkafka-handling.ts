import type { RowId } from '../taxonomy/index.ts';
import type { LibrdkafkaConstant } from './codes/librdkafka.ts';

/** What librdkafka does with an error in a response. */
export type ResponseAction = 'retry' | 'abortable' | 'fatal' | 'none';

/** The requests of a transactional producer. */
export type Request =
  'produce' | 'addPartitionsToTxn' | 'addOffsetsToTxn' | 'txnOffsetCommit' | 'endTxn' | 'initProducerId';

/**
 * What happens to an error that the request's switch does not name.
 * Source: librdkafka 2.15.0, src/rdkafka_txnmgr.c (rd_kafka_txn_handle_*), src/rdkafka_request.c
 * (rd_kafka_handle_Produce_error), src/rdkafka_idempotence.c (rd_kafka_idemp_check_error).
 */
const DEFAULTS: Readonly<Record<Request, ResponseAction>> = {
  produce: 'abortable',
  addPartitionsToTxn: 'abortable',
  addOffsetsToTxn: 'abortable',
  txnOffsetCommit: 'abortable',
  endTxn: 'abortable',
  initProducerId: 'retry',
};

/**
 * Where it differs from the default. Same sources. Every error with a protocol code has a row, so that an
 * empty one says that the sources were read.
 */
// prettier-ignore
export const HANDLINGS: Partial<Record<RowId, Partial<Record<Request, ResponseAction>>>> = {
  CorruptRecordException: { produce: 'retry' },
  NotEnoughReplicasAfterAppendException: { produce: 'retry' },
  NotEnoughReplicasException: { produce: 'retry' },
  TimeoutException: { produce: 'retry', addOffsetsToTxn: 'retry', txnOffsetCommit: 'retry' },
  ConcurrentTransactionsException: { addPartitionsToTxn: 'retry', addOffsetsToTxn: 'retry', txnOffsetCommit: 'retry', endTxn: 'retry' },
  CoordinatorLoadInProgressException: { produce: 'retry', addPartitionsToTxn: 'retry', addOffsetsToTxn: 'retry', txnOffsetCommit: 'retry', endTxn: 'retry' },
  UnknownTopicOrPartitionException: { produce: 'retry', addPartitionsToTxn: 'retry', addOffsetsToTxn: 'retry', txnOffsetCommit: 'retry' },
  NotLeaderOrFollowerException: { produce: 'retry' },
  NotCoordinatorException: { produce: 'retry', addPartitionsToTxn: 'retry', addOffsetsToTxn: 'retry', txnOffsetCommit: 'retry', endTxn: 'retry' },
  CoordinatorNotAvailableException: { produce: 'retry', addPartitionsToTxn: 'retry', addOffsetsToTxn: 'retry', txnOffsetCommit: 'retry', endTxn: 'retry' },
  InvalidProducerEpochException: { produce: 'fatal', addPartitionsToTxn: 'fatal', addOffsetsToTxn: 'fatal', txnOffsetCommit: 'fatal', endTxn: 'fatal', initProducerId: 'fatal' },
  ProducerFencedException: { addPartitionsToTxn: 'fatal', endTxn: 'fatal', initProducerId: 'fatal' },
  InvalidPidMappingException: { txnOffsetCommit: 'fatal' },
  InvalidTxnStateException: { addPartitionsToTxn: 'fatal', addOffsetsToTxn: 'fatal', txnOffsetCommit: 'fatal', endTxn: 'fatal' },
  ClusterAuthorizationException: { addPartitionsToTxn: 'fatal', addOffsetsToTxn: 'fatal', txnOffsetCommit: 'fatal', endTxn: 'fatal', initProducerId: 'fatal' },
  TransactionalIdAuthorizationException: { addPartitionsToTxn: 'fatal', addOffsetsToTxn: 'fatal', txnOffsetCommit: 'fatal', endTxn: 'fatal', initProducerId: 'fatal' },
  UnsupportedForMessageFormatException: { addOffsetsToTxn: 'fatal', txnOffsetCommit: 'fatal' },
  LeaderNotAvailableException: { produce: 'retry' },
  ReplicaNotAvailableException: { produce: 'retry' },
  KafkaStorageException: { produce: 'retry' },
  BrokerNotAvailableException: { produce: 'retry' },
  OutOfOrderSequenceException: { produce: 'fatal' },
  DuplicateSequenceException: { produce: 'none' },
  InvalidTxnTimeoutException: { initProducerId: 'fatal' },
  TransactionAbortableException: {},
  FencedInstanceIdException: {},
  UnknownMemberIdException: {},
  IllegalGenerationException: {},
  UnsupportedVersionException: {},
  InvalidRecordException: {},
  InvalidRequiredAcksException: {},
  RecordBatchTooLargeException: {},
  InvalidTopicException: {},
  TopicAuthorizationException: {},
  GroupAuthorizationException: {},
  UnknownLeaderEpochException: {},
  UnstableOffsetCommitException: {},
  ThrottlingQuotaExceededException: {},
  NetworkException: {},
  FencedLeaderEpochException: {},
  UnknownTopicIdException: {},
  UnknownServerException: {},
  RecordTooLargeException: {},
  OffsetMetadataTooLarge: {},
  InvalidGroupIdException: {},
  RebalanceInProgressException: {},
  InvalidCommitOffsetSizeException: {},
  InvalidTimestampException: {},
  InvalidRequestException: {},
  PolicyViolationException: {},
  TransactionCoordinatorFencedException: {},
  SecurityDisabledException: {},
  OperationNotAttemptedException: {},
  UnknownProducerIdException: {},
  GroupIdNotFoundException: {},
  UnsupportedCompressionTypeException: {},
  TransactionalIdNotFoundException: {},
  FencedMemberEpochException: {},
  StaleMemberEpochException: {},
  UnsupportedSaslMechanismException: {},
  IllegalSaslStateException: {},
  SaslAuthenticationException: {},
};

/** What librdkafka does with a row in the response to a request. */
export function handlingOf(row: RowId, request: Request): ResponseAction {
  return HANDLINGS[row]?.[request] ?? DEFAULTS[request];
}

/**
 * If an abort gets one of these errors, the client renews its producer id instead of failing:
 * rd_kafka_txn_handle_EndTxn, require_bump.
 */
export const HEALED_BY_ABORT: readonly RowId[] = ['InvalidPidMappingException', 'UnknownProducerIdException'];

/** Both fencing errors read as ERR__FENCED to the application: rd_kafka_txn_normalize_err. */
export const READ_AS: Partial<Record<RowId, LibrdkafkaConstant>> = {
  InvalidProducerEpochException: 'ERR__FENCED',
  ProducerFencedException: 'ERR__FENCED',
};

export const canBeFatal = (row: RowId): boolean => Object.values(HANDLINGS[row] ?? {}).includes('fatal');
