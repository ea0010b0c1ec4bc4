import { onceByKey } from '../support/memoize.ts';
import { rowOf, rowsRaisedBy, type Operation, type Row, type RowId } from '../taxonomy/index.ts';
import { TOPIC_OFFSETS, objectWith } from './argument-shapes.ts';
import { KAFKAJS_ERRORS, UNKNOWN_CODE } from './codes/kafkajs.ts';
import {
  chainsOf,
  CONNECTION_CODES,
  TYPE_ERROR,
  UNKNOWN_VARIANT,
  withoutDuplicates,
} from './error-shapes.ts';
import { withForks } from './forks.ts';
import { errorClassesOf, other, promise, sync } from './members.ts';
import { NEST_MODULES, NEST_TYPES } from './nestjs.ts';
import type {
  ApiType,
  ArgumentShape,
  ClientProfile,
  ErrorLayer,
  ErrorVariant,
  ModuleShape,
} from './profile.ts';

/* All sources in this file are paths in kafkajs 2.2.4 unless they say otherwise. */

/** The superclass of each error class. Source: src/errors.js; the package exports all of them (index.js). */
const SUPERS = {
  KafkaJSError: 'Error',
  KafkaJSNonRetriableError: 'KafkaJSError',
  KafkaJSPartialMessageError: 'KafkaJSNonRetriableError',
  KafkaJSBrokerNotFound: 'KafkaJSError',
  KafkaJSProtocolError: 'KafkaJSError',
  KafkaJSConnectionError: 'KafkaJSError',
  KafkaJSConnectionClosedError: 'KafkaJSConnectionError',
  KafkaJSRequestTimeoutError: 'KafkaJSError',
  KafkaJSSASLAuthenticationError: 'KafkaJSNonRetriableError',
  KafkaJSNumberOfRetriesExceeded: 'KafkaJSNonRetriableError',
  KafkaJSOffsetOutOfRange: 'KafkaJSProtocolError',
  KafkaJSMemberIdRequired: 'KafkaJSProtocolError',
  KafkaJSGroupCoordinatorNotFound: 'KafkaJSNonRetriableError',
  KafkaJSNotImplemented: 'KafkaJSNonRetriableError',
  KafkaJSMetadataNotLoaded: 'KafkaJSError',
  KafkaJSTopicMetadataNotLoaded: 'KafkaJSMetadataNotLoaded',
  KafkaJSStaleTopicMetadataAssignment: 'KafkaJSError',
  KafkaJSDeleteGroupsError: 'KafkaJSError',
  KafkaJSTimeout: 'KafkaJSNonRetriableError',
  KafkaJSLockTimeout: 'KafkaJSTimeout',
  KafkaJSServerDoesNotSupportApiKey: 'KafkaJSNonRetriableError',
  KafkaJSUnsupportedMagicByteInMessageSet: 'KafkaJSNonRetriableError',
  KafkaJSDeleteTopicRecordsError: 'KafkaJSError',
  KafkaJSInvariantViolation: 'KafkaJSNonRetriableError',
  KafkaJSInvalidVarIntError: 'KafkaJSNonRetriableError',
  KafkaJSInvalidLongError: 'KafkaJSNonRetriableError',
  KafkaJSCreateTopicError: 'KafkaJSProtocolError',
  KafkaJSAggregateError: 'Error',
  KafkaJSFetcherRebalanceError: 'Error',
  KafkaJSNoBrokerAvailableError: 'KafkaJSError',
  KafkaJSAlterPartitionReassignmentsError: 'KafkaJSProtocolError',
} as const;

type KafkaJSClass = keyof typeof SUPERS;

const CHAINS = chainsOf(SUPERS);

/** Properties whose values differ from case to case. Source: the constructors in src/errors.js. */
const OPEN: Partial<Record<KafkaJSClass, readonly string[]>> = {
  KafkaJSProtocolError: ['helpUrl'],
  KafkaJSNumberOfRetriesExceeded: ['retryCount', 'retryTime'],
  KafkaJSConnectionError: ['broker'],
  KafkaJSConnectionClosedError: ['broker', 'host', 'port'],
  KafkaJSRequestTimeoutError: ['broker', 'correlationId', 'createdAt', 'sentAt', 'pendingDuration'],
  KafkaJSTopicMetadataNotLoaded: ['topic'],
  KafkaJSServerDoesNotSupportApiKey: ['apiKey', 'apiName'],
};

function errorOf(name: KafkaJSClass, retriable: boolean, more: ErrorLayer['fields'] = {}): ErrorLayer {
  return { classes: CHAINS[name] ?? [name], fields: { name, retriable, ...more } };
}

function protocolError(code: number, { type, retriable }: (typeof KAFKAJS_ERRORS)[number]): ErrorLayer {
  return errorOf('KafkaJSProtocolError', retriable, { type, code });
}

/** src/retry/index.js: wraps a retriable error once the retries are used up. */
const RETRIES_EXCEEDED = errorOf('KafkaJSNumberOfRetriesExceeded', false);
/** src/retry/index.js: wraps a non-retriable error that is thrown inside the retrier without `bail`. */
const NON_RETRIABLE = errorOf('KafkaJSNonRetriableError', false);

const UNKNOWN_CODE_ERROR = protocolError(UNKNOWN_CODE.code, UNKNOWN_CODE);

/** The client's own errors that correspond to a row. Source: where the client throws them. */
const OWN_ERRORS: Partial<Record<RowId, readonly ErrorLayer[]>> = {
  // src/network/requestQueue/socketRequest.js; src/utils/lock.js
  TimeoutException: [errorOf('KafkaJSRequestTimeoutError', true), errorOf('KafkaJSLockTimeout', false)],
  // src/network/connection.js; a connection timeout has no code
  NetworkException: [
    errorOf('KafkaJSConnectionError', true),
    ...CONNECTION_CODES.map((code) => errorOf('KafkaJSConnectionError', true, { code })),
    errorOf('KafkaJSConnectionClosedError', true),
  ],
  // src/cluster/index.js, findGroupCoordinatorMetadata; src/cluster/brokerPool.js, findBroker
  CoordinatorNotAvailableException: [
    errorOf('KafkaJSGroupCoordinatorNotFound', false),
    errorOf('KafkaJSBrokerNotFound', true),
  ],
  // The search for a coordinator hides why every broker refused: src/cluster/brokerPool.js, withBroker.
  TransactionalIdAuthorizationException: [errorOf('KafkaJSGroupCoordinatorNotFound', false)],
  GroupAuthorizationException: [errorOf('KafkaJSGroupCoordinatorNotFound', false)],
  // src/producer/sendMessages.js; src/cluster/index.js, findTopicPartitionMetadata
  UnknownTopicOrPartitionException: [
    errorOf('KafkaJSMetadataNotLoaded', true),
    errorOf('KafkaJSTopicMetadataNotLoaded', true),
  ],
  // src/cluster/brokerPool.js
  BrokerNotAvailableException: [errorOf('KafkaJSBrokerNotFound', true)],
  // src/broker/saslAuthenticator
  AuthenticationException: [errorOf('KafkaJSSASLAuthenticationError', false)],
  SaslAuthenticationException: [errorOf('KafkaJSSASLAuthenticationError', false)],
  UnsupportedSaslMechanismException: [errorOf('KafkaJSSASLAuthenticationError', false)],
  // src/protocol/requests/index.js
  UnsupportedVersionException: [errorOf('KafkaJSServerDoesNotSupportApiKey', false)],
  // src/cluster/index.js, findLeaderForPartitions
  KafkaException: [errorOf('KafkaJSError', true)],
  RuntimeException: [TYPE_ERROR],
};

/**
 * kafkajs sends request versions that predate these errors, so the broker answers with an older code in their
 * place.
 */
const DOWNGRADED_TO: Partial<Record<RowId, RowId>> = {
  ProducerFencedException: 'InvalidProducerEpochException',
  TransactionAbortableException: 'InvalidTxnStateException',
};

/**
 * Errors that a broker never gives to kafkajs. They concern a member id, a generation or a topic id, and
 * kafkajs's versions of Produce and TxnOffsetCommit carry none of those.
 */
const NEVER_ANSWERED: readonly RowId[] = [
  'FencedInstanceIdException',
  'UnknownMemberIdException',
  'IllegalGenerationException',
  'RebalanceInProgressException',
  'GroupIdNotFoundException',
  'FencedMemberEpochException',
  'StaleMemberEpochException',
  'UnknownTopicIdException',
];

/** The errors of a row before a retrier wraps them. */
function originalsOf(row: Row): readonly ErrorLayer[] {
  const clientErrors = OWN_ERRORS[row.id] ?? [];
  const code = rowOf(DOWNGRADED_TO[row.id] ?? row.id).protocolCode;
  if (code === null) return clientErrors;
  const known = KAFKAJS_ERRORS[code];
  return [known ? protocolError(code, known) : UNKNOWN_CODE_ERROR, ...clientErrors];
}

function variant(row: ErrorVariant['row'], ...layers: readonly [ErrorLayer, ...ErrorLayer[]]): ErrorVariant {
  const open = layers.flatMap(({ fields }) => OPEN[fields['name'] as KafkaJSClass] ?? []);
  return open.length === 0 ? { row, layers } : { row, layers, open };
}

function isNamed(layer: ErrorLayer, ...names: readonly KafkaJSClass[]): boolean {
  return (names as readonly unknown[]).includes(layer.fields['name']);
}

/**
 * Errors that hit the metadata refresh outside sendMessages' own handler: src/cluster/index.js,
 * addMultipleTargetTopics.
 */
const RAISED_BY_METADATA_REFRESH: readonly RowId[] = [
  'LeaderNotAvailableException',
  'NetworkException',
  'TimeoutException',
];

/** src/producer/sendMessages.js: its retrier sees every error of a send. */
function fromSend(row: Row, error: ErrorLayer): readonly ErrorVariant[] {
  if (error === TYPE_ERROR) return [variant(row.id, error)];
  if (error.fields['retriable'] === true) {
    const exhausted = variant(row.id, RETRIES_EXCEEDED, error);
    return RAISED_BY_METADATA_REFRESH.includes(row.id)
      ? [exhausted, variant(row.id, NON_RETRIABLE, error)]
      : [exhausted];
  }
  // Wrapped when the cluster has disconnected meanwhile, or when the metadata refresh raised it.
  return [variant(row.id, error), variant(row.id, NON_RETRIABLE, error)];
}

/**
 * src/cluster/index.js, findGroupCoordinator: it retries only these errors; the others propagate unwrapped.
 */
function fromCoordinator(row: Row, error: ErrorLayer): readonly ErrorVariant[] {
  if (isNamed(error, 'KafkaJSBrokerNotFound')) return [variant(row.id, RETRIES_EXCEEDED, error)];
  if (isNamed(error, 'KafkaJSConnectionError')) {
    return [variant(row.id, error), variant(row.id, RETRIES_EXCEEDED, error)];
  }
  return [variant(row.id, error)];
}

/** src/producer/eosManager/index.js, INIT_PRODUCER_RETRIABLE_PROTOCOL_ERRORS. */
const RETRIED_BY_INIT = [
  'NOT_COORDINATOR_FOR_GROUP',
  'GROUP_COORDINATOR_NOT_AVAILABLE',
  'GROUP_LOAD_IN_PROGRESS',
  'CONCURRENT_TRANSACTIONS',
];

/**
 * The first begin also refreshes metadata, which retries LEADER_NOT_AVAILABLE alone:
 * src/cluster/brokerPool.js.
 */
function fromBegin(row: Row, error: ErrorLayer): readonly ErrorVariant[] {
  const { type } = error.fields;
  return typeof type === 'string' && (RETRIED_BY_INIT.includes(type) || type === 'LEADER_NOT_AVAILABLE')
    ? [variant(row.id, RETRIES_EXCEEDED, error)]
    : fromCoordinator(row, error);
}

/**
 * src/producer/eosManager/index.js, COMMIT_RETRIABLE_PROTOCOL_ERRORS: only this error is retried. The others
 * in that list never match, because the client's table of errors has older names for them.
 */
function fromSendOffsets(row: Row, error: ErrorLayer): readonly ErrorVariant[] {
  return error.fields['type'] === 'UNKNOWN_TOPIC_OR_PARTITION'
    ? [variant(row.id, RETRIES_EXCEEDED, error)]
    : fromCoordinator(row, error);
}

const VARIANTS_BY_OPERATION: Readonly<
  Record<Operation, (row: Row, error: ErrorLayer) => readonly ErrorVariant[]>
> = {
  create: (row, error) => [variant(row.id, error)],
  init: fromBegin,
  begin: fromBegin,
  send: fromSend,
  sendOffsets: fromSendOffsets,
  commit: fromCoordinator,
  abort: fromCoordinator,
  close: (row, error) => [variant(row.id, error)],
};

/** Can the operation raise this error in this client? */
function isPossible(operation: Operation, row: Row, error: ErrorLayer): boolean {
  if (NEVER_ANSWERED.includes(row.id)) return false;
  // Locks guard brokers and topics of a send: src/producer/sendMessages.js, src/cluster/index.js.
  if (isNamed(error, 'KafkaJSLockTimeout')) return operation === 'send';
  if (isNamed(error, 'KafkaJSMetadataNotLoaded', 'KafkaJSTopicMetadataNotLoaded')) {
    return operation === 'send';
  }
  if (isNamed(error, 'KafkaJSError')) return operation === 'send';
  // Coordinators are looked for in begin, send (AddPartitionsToTxn), sendOffsets, commit and abort.
  if (isNamed(error, 'KafkaJSGroupCoordinatorNotFound')) {
    return operation !== 'create' && operation !== 'close';
  }
  if (row.id === 'RuntimeException') return operation !== 'close';
  // It arrives as INVALID_TXN_STATE, which is abortable only from a send.
  if (row.id === 'TransactionAbortableException') return operation === 'send';
  return true;
}

/** State errors of the client itself. Source: src/producer/index.js, src/producer/eosManager. */
const LOCAL: Partial<Record<Operation, readonly ErrorVariant[]>> = {
  // src/producer/index.js: an idempotent producer without retries
  create: [variant('local', NON_RETRIABLE)],
  begin: [variant('local', NON_RETRIABLE)],
  // src/producer/messageProducer.js: `The producer is disconnected` is a KafkaJSError
  send: [variant('local', NON_RETRIABLE), variant('local', errorOf('KafkaJSError', true))],
  // src/producer/eosManager/index.js, sendOffsets: node's assert
  sendOffsets: [
    variant('local', NON_RETRIABLE),
    {
      row: 'local',
      layers: [
        { classes: ['AssertionError', 'Error'], fields: { name: 'AssertionError', code: 'ERR_ASSERTION' } },
      ],
      // `diff` is there in Node.js 24.
      open: ['actual', 'expected', 'operator', 'generatedMessage', 'diff'],
    },
  ],
  commit: [variant('local', NON_RETRIABLE)],
  abort: [variant('local', NON_RETRIABLE)],
};

/** Codes that no row has: src/protocol/error.js, unknownErrorCode. */
function unknownsOf(operation: Operation): readonly ErrorVariant[] {
  if (operation === 'create' || operation === 'close') return [UNKNOWN_VARIANT];
  const alone = variant('unknown', UNKNOWN_CODE_ERROR);
  return operation === 'send'
    ? [UNKNOWN_VARIANT, alone, variant('unknown', NON_RETRIABLE, UNKNOWN_CODE_ERROR)]
    : [UNKNOWN_VARIANT, alone];
}

const variantsOfOperation = onceByKey((operation: Operation): readonly ErrorVariant[] =>
  withoutDuplicates([
    ...rowsRaisedBy(operation).flatMap((row) =>
      originalsOf(row)
        .filter((error) => isPossible(operation, row, error))
        .flatMap((error) => VARIANTS_BY_OPERATION[operation](row, error)),
    ),
    ...unknownsOf(operation),
    ...(LOCAL[operation] ?? []),
  ]),
);

const OFFSETS: ArgumentShape = {
  is: 'object',
  fields: { consumerGroupId: { is: 'any' }, topics: TOPIC_OFFSETS },
};

export const KAFKAJS_TYPES = {
  namespace: {
    kind: 'namespace',
    members: {
      Kafka: { is: 'class', constructs: 'kafka' },
      PartitionAssigners: other,
      AssignerProtocol: other,
      Partitioners: other,
      logLevel: other,
      CompressionTypes: other,
      CompressionCodecs: other,
      ConfigResourceTypes: other,
      AclResourceTypes: other,
      AclOperationTypes: other,
      AclPermissionTypes: other,
      ResourcePatternTypes: other,
      ConfigSource: other,
      ...errorClassesOf(SUPERS),
    },
  },
  // src/index.js
  kafka: {
    kind: 'kafka',
    members: {
      producer: { is: 'method', style: 'sync', operation: 'create', returns: 'producer' },
      consumer: { is: 'method', style: 'sync', returns: 'consumer' },
      admin: { is: 'method', style: 'sync', returns: 'other' },
      logger: sync,
    },
  },
  // src/producer/index.js. A producer's own sends go through another manager than the transaction's.
  producer: {
    kind: 'producer',
    members: {
      connect: promise(),
      disconnect: promise('close'),
      isIdempotent: sync,
      events: other,
      on: sync,
      send: { ...promise('send'), membership: 'outside' },
      sendBatch: { ...promise('send'), membership: 'outside' },
      transaction: promise('begin', 'transaction'),
      logger: sync,
    },
  },
  transaction: {
    kind: 'transaction',
    members: {
      // src/producer/messageProducer.js, sendBatch: throws without a topic
      send: { ...promise('send'), membership: 'join', takes: [objectWith('topic', 'messages')] },
      // src/producer/messageProducer.js, sendBatch: without `topicMessages` it sends nothing, and succeeds.
      sendBatch: { ...promise('send'), membership: 'join', takes: [objectWith('topicMessages')] },
      // src/producer/eosManager/index.js, sendOffsets: asserts
      sendOffsets: { ...promise('sendOffsets'), takes: [OFFSETS] },
      commit: promise('commit'),
      abort: promise('abort'),
      isActive: { ...sync, role: 'is-active' },
    },
  },
  // src/consumer/index.js
  consumer: {
    kind: 'consumer',
    members: {
      connect: promise(),
      disconnect: promise(),
      subscribe: promise(),
      stop: promise(),
      run: { ...promise(), handlers: { eachBatch: 'batchPayload' } },
      commitOffsets: { ...promise(), role: 'consumer-commit' },
      describeGroup: promise(),
      seek: sync,
      pause: sync,
      paused: sync,
      resume: sync,
      on: sync,
      logger: sync,
      events: other,
    },
    // A consumer does not expose its group id.
    absent: ['groupId'],
  },
  // types/index.d.ts, EachBatchPayload
  batchPayload: {
    kind: 'other',
    members: {
      commitOffsetsIfNecessary: { ...promise(), role: 'consumer-commit' },
      pause: { ...sync, role: 'pause' },
      resolveOffset: { ...sync, role: 'resolve-offset' },
    },
    // src/consumer/runner.js, src/consumer/batch.js
    absent: ['groupId', 'consumerGroupId', 'batch.groupId', 'batch.consumerGroupId'],
  },
  other: { kind: 'other', members: {} },
} as const satisfies Readonly<Record<string, ApiType>>;

/** Exported by types/index.d.ts; error classes stand for instances of them. */
const TYPE_EXPORTS = {
  Kafka: 'kafka',
  Producer: 'producer',
  Transaction: 'transaction',
  Consumer: 'consumer',
  EachBatchPayload: 'batchPayload',
  Admin: 'other',
  ...Object.fromEntries(Object.keys(SUPERS).map((name) => [name, 'other'])),
};

/** No exports map: the declarations are reached directly, too. */
const MODULE: ModuleShape = { namespace: 'namespace', types: TYPE_EXPORTS, records: ['KafkaMessage'] };

export const kafkajs: ClientProfile = {
  id: 'kafkajs',
  label: 'kafkajs',
  versions: ['2.2.4'],
  modules: withForks({
    kafkajs: MODULE,
    'kafkajs/types': MODULE,
    'kafkajs/types/index': MODULE,
    ...NEST_MODULES,
  }),
  types: { ...KAFKAJS_TYPES, ...NEST_TYPES },
  errorClasses: CHAINS,
  behaviour: {
    operationsOn: 'handle',
    // src/producer/eosManager/transactionStateMachine.js: a failed EndTxn leaves COMMITTING or ABORTING for
    // ever.
    resumesCommit: false,
    resumesAbort: false,
    abortsAfterFailedCommit: false,
    stuckAfterFailedEnd: true,
    // src/producer/eosManager/index.js, abort(): if the first send was fenced, it sends no request, and
    // succeeds.
    abortProves: ['not-committed'],
    ongoingAfterFailedBegin: false,
    ongoingAfterFailedCommit: false,
    secondAbortCuresRefusedAbort: false,
    // src/producer/sendMessages.js takes the sequence numbers back after any failure, also those of
    // partitions that were written, and an abort keeps the epoch.
    reusableAfterFailedSend: 'never',
    // src/producer/index.js, transaction(): the first one sends InitProducerId.
    initialisedBy: 'begin',
    needsConnect: 'send',
    // src/producer/index.js: disconnect() keeps the transaction manager and its state.
    renewedByReconnect: false,
    canReconnect: true,
    // src/producer/eosManager/index.js, commit(): waits for no send.
    commitFlushes: false,
    // src/producer/sendMessages.js: a failed request gives back its sequence numbers, and the next send takes
    // them.
    parallelSends: 'unsafe',
    // types/index.d.ts, MessageSetEntry
    offsets: 'string',
    alwaysFalse: [],
  },
  transactional: {
    idKeys: [['transactionalId']],
    // The documentation asks for `idempotent: true` and `maxInFlightRequests: 1`. But `transaction()` always
    // makes an idempotent sender, with a lock for each broker: src/producer/index.js, eosManager/index.js;
    // tests/system/broker/kafkajs-settings.broker.ts.
    required: [],
    randomByDefault: false,
    inheritsFromKafka: false,
  },
  // src/consumer/index.js, run; tests/system/broker/crash-listener.broker.ts
  consumer: {
    autoCommit: { method: 'run', optionKeys: [['autoCommit']], keys: [] },
    emitsCrashLate: true,
    // src/consumer/runner.js; tests/system/broker/batch-handler.broker.ts
    heartbeatRejects: true,
  },
  variantsOf: (operation) => variantsOfOperation(operation),
  // Answers to Heartbeat and OffsetCommit: src/consumer/runner.js.
  consumerVariants: (
    ['UnknownMemberIdException', 'IllegalGenerationException', 'RebalanceInProgressException'] as const
  ).flatMap((id) => originalsOf(rowOf(id)).map((error) => variant(id, error))),
};
