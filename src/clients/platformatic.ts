import { onceByKey } from '../support/memoize.ts';
import { rowsRaisedBy, type Operation, type Row, type RowId } from '../taxonomy/index.ts';
import { objectWith } from './argument-shapes.ts';
import { PLATFORMATIC_ERRORS } from './codes/platformatic.ts';
import {
  ANY_ERROR,
  chainsOf,
  CONNECTION_CODES,
  TYPE_ERROR,
  UNKNOWN_VARIANT,
  withoutDuplicates,
} from './error-shapes.ts';
import { either, other, sync } from './members.ts';
import type {
  ApiType,
  ArgumentShape,
  ClientProfile,
  ErrorClassMember,
  ErrorLayer,
  ErrorPredicateMember,
  ErrorVariant,
} from './profile.ts';

/* Sources: paths in @platformatic/kafka 1.35.0; 2.15.0 has the same protocol table and classes. */

/** The superclass of each error class. Source: dist/errors.js. */
const SUPERS = {
  GenericError: 'Error',
  MultipleErrors: 'AggregateError',
  ResponseError: 'MultipleErrors',
  AuthenticationError: 'GenericError',
  NetworkError: 'GenericError',
  ProtocolError: 'GenericError',
  TimeoutError: 'GenericError',
  UnexpectedCorrelationIdError: 'GenericError',
  UnfinishedWriteBufferError: 'GenericError',
  UnsupportedApiError: 'GenericError',
  UnsupportedCompressionError: 'GenericError',
  UnsupportedFormatError: 'GenericError',
  UnsupportedError: 'GenericError',
  UserError: 'GenericError',
  // Only version 2 has it.
  SchemaValidationError: 'UserError',
} as const;

type PlatformaticClass = keyof typeof SUPERS;

const CHAINS = chainsOf({ ...SUPERS, AggregateError: 'Error' });

/**
 * `static code` of a class, such as `PLT_KFK_UNSUPPORTED_API`; GenericError has none. Source: dist/errors.js.
 */
const staticCodeOf = (name: Exclude<PlatformaticClass, 'GenericError'>): string => {
  const owner = name === 'SchemaValidationError' ? 'UserError' : name;
  const words = owner.replace(/Errors?$/, '').split(/(?=[A-Z])/);
  return `PLT_KFK_${words.join('_').toUpperCase()}`;
};

/** The code of instances: TimeoutError passes NetworkError's code to its superclass. */
function instanceCodeOf(name: Exclude<PlatformaticClass, 'GenericError'>): string {
  return staticCodeOf(name === 'TimeoutError' ? 'NetworkError' : name);
}

/** An error before retries or concurrent sends aggregate it with others. */
type Original = Pick<ErrorVariant, 'layers' | 'inner'>;

/** No class sets a name: it is Error's, or AggregateError's. */
function genericError(
  name: Exclude<PlatformaticClass, 'GenericError' | 'MultipleErrors' | 'ResponseError'>,
  fields: ErrorLayer['fields'],
): ErrorLayer {
  return {
    classes: CHAINS[name] ?? [name],
    fields: { name: 'Error', code: instanceCodeOf(name), ...fields },
  };
}

function aggregate(name: 'MultipleErrors' | 'ResponseError'): ErrorLayer {
  return { classes: CHAINS[name] ?? [name], fields: { name: 'AggregateError', code: instanceCodeOf(name) } };
}

const STALE_METADATA = [
  'UNKNOWN_TOPIC_OR_PARTITION',
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
];
const NEEDS_REJOIN = [
  'MEMBER_ID_REQUIRED',
  'UNKNOWN_MEMBER_ID',
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
];

/** dist/errors.js, ProtocolError; `producerFenced` knows one of the two fencing errors. */
function protocolError(
  apiCode: number,
  { apiId, canRetry }: { apiId: string; canRetry: boolean },
): ErrorLayer {
  return genericError('ProtocolError', {
    apiId,
    apiCode,
    canRetry,
    hasStaleMetadata: STALE_METADATA.includes(apiId),
    needsRejoin: NEEDS_REJOIN.includes(apiId),
    producerFenced: apiId === 'INVALID_PRODUCER_EPOCH',
    rebalanceInProgress: apiId === 'REBALANCE_IN_PROGRESS',
    unknownMemberId: apiId === 'UNKNOWN_MEMBER_ID',
  });
}

const NETWORK = genericError('NetworkError', { canRetry: true });
const USER = genericError('UserError', { canRetry: false });
const MULTIPLE = aggregate('MultipleErrors');
const RESPONSE = aggregate('ResponseError');

const FENCED_INSTANCE = genericError('ProtocolError', {
  ...protocolError(82, { apiId: 'FENCED_INSTANCE_ID', canRetry: false }).fields,
  needsRejoin: true,
  fencedInstanceId: true,
});

const alone = (error: ErrorLayer): Original => ({ layers: [error] });

/**
 * dist/network/connection.js, #onConnectionError: a refused login arrives as a lost connection with a cause.
 */
const REFUSED_LOGIN: Original = {
  layers: [NETWORK, genericError('AuthenticationError', { canRetry: false })],
};

const socketError = (code: string): ErrorLayer => ({ classes: ['Error'], fields: { name: 'Error', code } });

/**
 * dist/network/connection.js, #onConnectionError: a failed connection has the socket's error as its cause.
 */
const FAILED_CONNECTIONS: readonly Original[] = [
  ...CONNECTION_CODES.map((code): Original => ({ layers: [NETWORK, socketError(code)] })),
  // A broker without TLS resets the handshake.
  { layers: [NETWORK, USER, socketError('ECONNRESET')] },
];

/** The client's own errors that correspond to a row. */
const OWN_ERRORS: Partial<Record<RowId, readonly Original[]>> = {
  // dist/network/connection.js; version 2 retries a request that timed out.
  TimeoutException: [false, true].map((canRetry) => alone(genericError('TimeoutError', { canRetry }))),
  // dist/network/connection.js; dist/network/connection-pool.js, #getFirstAvailable
  NetworkException: [
    alone(NETWORK),
    { layers: [MULTIPLE], inner: [NETWORK] },
    ...FAILED_CONNECTIONS,
    { layers: [MULTIPLE], inner: [NETWORK, socketError('ECONNREFUSED')] },
  ],
  AuthenticationException: [REFUSED_LOGIN],
  SaslAuthenticationException: [REFUSED_LOGIN],
  // dist/network/connection.js: an unexpected correlation id destroys the socket
  CorrelationIdMismatchException: [
    { layers: [NETWORK, genericError('UnexpectedCorrelationIdError', { canRetry: false })] },
  ],
  // Version 2 flags this protocol error: dist/errors.js.
  FencedInstanceIdException: [{ layers: [RESPONSE], inner: [FENCED_INSTANCE] }],
  // dist/clients/base/base.js, kGetApi
  UnsupportedVersionException: [alone(genericError('UnsupportedApiError', { canRetry: false }))],
  // dist/protocol/records.js
  UnsupportedCompressionTypeException: [
    alone(genericError('UnsupportedCompressionError', { canRetry: false })),
  ],
  // dist/clients/base/base.js, kMetadata
  UnknownTopicOrPartitionException: [alone(USER)],
  // dist/protocol/writer.js
  KafkaException: [alone(genericError('UnfinishedWriteBufferError', { canRetry: false }))],
  RuntimeException: [alone(TYPE_ERROR)],
};

function originalsOf(row: Row): readonly Original[] {
  const clientErrors = OWN_ERRORS[row.id] ?? [];
  if (row.protocolCode === null) return clientErrors;
  const known = PLATFORMATIC_ERRORS[row.protocolCode];
  if (known === undefined) return clientErrors;
  return [{ layers: [RESPONSE], inner: [protocolError(row.protocolCode, known)] }, ...clientErrors];
}

/** Properties that hold objects or differ from case to case. */
const OPEN_ALWAYS = ['findBy'];
const OPEN: Readonly<Record<string, readonly string[]>> = {
  MultipleErrors: ['errors', 'produced'],
  ResponseError: ['errors', 'response'],
  // Only version 2 has `fencedInstanceId`.
  ProtocolError: ['serverErrorMessage', 'path', 'memberId', 'fencedInstanceId'],
  NetworkError: ['closed', 'instance'],
  // A socket's error.
  Error: ['errno', 'syscall', 'address', 'port', 'hostname'],
};

function variant(row: ErrorVariant['row'], { layers, inner = [] }: Original): ErrorVariant {
  const classes = [...layers, ...inner].flatMap((layer) => layer.classes.slice(0, 1));
  const open = [...new Set([...OPEN_ALWAYS, ...classes.flatMap((name) => OPEN[name] ?? [])])];
  return { row, layers, ...(inner.length > 0 && { inner }), open };
}

/** Wraps an error in a `MultipleErrors`. Its causes go inside too, where version 2's `findBy` finds them. */
function aggregated({ layers, inner = [] }: Original): Original {
  return { layers: [MULTIPLE], inner: [...layers, ...inner] };
}

/**
 * dist/clients/base/base.js, kPerformWithRetry: errors are aggregated after a retry, and again after a send
 * (dist/clients/producer/producer.js, #performSend), whose errors may have been retried before.
 */
function arrivals(operation: Operation, row: RowId | 'unknown', original: Original): readonly ErrorVariant[] {
  if (row === 'RuntimeException' && original.layers[0] === TYPE_ERROR) {
    return [{ row, layers: original.layers }];
  }
  const retried = aggregated(original);
  return [original, retried, ...(operation === 'send' ? [aggregated(retried)] : [])].map((arrived) =>
    variant(row, arrived),
  );
}

/**
 * A code that the table lacks: dist/errors.js, ProtocolError destructures the missing entry and throws a
 * TypeError.
 */
const UNKNOWN_CODE: Original = alone(TYPE_ERROR);

/** dist/clients/producer/producer.js: a send wraps the error of a serializer, with any name or code. */
const FAILED_SERIALIZER: ErrorVariant = {
  row: 'local',
  layers: [USER, ANY_ERROR],
  open: [...OPEN_ALWAYS, 'name', 'code'],
};

/** State errors of the client itself: dist/clients/producer, dist/clients/base/base.js (kCheckNotClosed). */
function localErrors(operation: Operation): readonly ErrorVariant[] {
  // Version 1 calls it retriable, and 2.15 does not.
  const closed = [true, false].map((canRetry) =>
    alone(genericError('NetworkError', { canRetry, closed: true })),
  );
  if (operation === 'create' || operation === 'close') return [variant('local', alone(USER))];
  const errors = [alone(USER), ...closed].map((error) => variant('local', error));
  return operation === 'send' ? [...errors, FAILED_SERIALIZER] : errors;
}

const variantsOfOperation = onceByKey((operation: Operation): readonly ErrorVariant[] => {
  const makesRequests = operation !== 'create' && operation !== 'close';
  // A begin asks for no topic's metadata, so it can raise only the errors of an init.
  const raised = rowsRaisedBy(operation === 'begin' ? 'init' : operation);
  const possible = raised.flatMap((row) =>
    originalsOf(row)
      .filter(() => makesRequests || row.id === 'RuntimeException' || row.id === 'NetworkException')
      .flatMap((original) => arrivals(operation, row.id, original)),
  );
  return withoutDuplicates([
    ...possible,
    UNKNOWN_VARIANT,
    ...(makesRequests ? arrivals(operation, 'unknown', UNKNOWN_CODE) : []),
    ...localErrors(operation),
  ]);
});

/** True for every error of the client, including aggregates: a symbol marks them, not their class. */
const IS_GENERIC: ErrorPredicateMember = {
  is: 'error-predicate',
  classes: ['GenericError', 'MultipleErrors'],
};
const IS_MULTIPLE: ErrorPredicateMember = { is: 'error-predicate', classes: ['MultipleErrors'] };

function errorClass(name: PlatformaticClass): ErrorClassMember {
  const isAggregate = CHAINS[name]?.includes('MultipleErrors') === true;
  return {
    is: 'error-class',
    name,
    statics: isAggregate
      ? { isGenericError: IS_GENERIC, isMultipleErrors: IS_MULTIPLE }
      : { isGenericError: IS_GENERIC },
    ...(name !== 'GenericError' && { constants: { code: staticCodeOf(name) } }),
  };
}

const CLASS_NAMES = Object.keys(SUPERS) as PlatformaticClass[];

/** dist/clients/base/base.js */
const BASE = {
  close: either('close'),
  metadata: either(),
  listApis: either(),
  connectToBrokers: either(),
  clearMetadata: sync,
  isActive: sync,
  isConnected: sync,
  closed: other,
  clientId: other,
  on: { ...sync, returns: 'this' },
  once: { ...sync, returns: 'this' },
  off: { ...sync, returns: 'this' },
  addListener: { ...sync, returns: 'this' },
  removeListener: { ...sync, returns: 'this' },
} as const satisfies ApiType['members'];

/** dist/clients/producer/transaction.js, addOffset */
const RECORD: ArgumentShape = objectWith('topic', 'partition', 'offset', 'metadata');

const TYPES = {
  namespace: {
    kind: 'namespace',
    members: {
      Producer: { is: 'class', constructs: 'producer', operation: 'create' },
      Consumer: { is: 'class', constructs: 'consumer' },
      Admin: other,
      ...Object.fromEntries(CLASS_NAMES.map((name) => [name, errorClass(name)])),
      protocolErrorsCodesById: {
        is: 'codes',
        values: Object.fromEntries(
          Object.entries(PLATFORMATIC_ERRORS).map(([code, { apiId }]) => [code, apiId]),
        ),
      },
      protocolErrors: other,
      errorCodes: other,
      ProduceAcks: other,
    },
  },
  // dist/clients/producer/producer.js: a producer's own send is refused while a transaction is open.
  producer: {
    kind: 'producer',
    members: {
      ...BASE,
      initIdempotentProducer: either('init'),
      // dist/clients/producer/producer.js: the first argument is always taken as options.
      beginTransaction: { ...either('begin', 'transaction'), takes: [{ is: 'options' }] },
      send: { ...either('send'), membership: 'rejects' },
      asStream: { ...sync, returns: 'other' },
      transaction: { is: 'value', type: 'transaction' },
      getSendTopicPartitions: sync,
      getSendBrokers: either(),
      getSendConnections: either(),
      producerId: other,
      producerEpoch: other,
      coordinatorId: other,
      streamsCount: other,
    },
  },
  // dist/clients/producer/transaction.js; the class is not exported.
  transaction: {
    kind: 'transaction',
    members: {
      send: { ...either('send'), membership: 'join' },
      addPartitions: either('send'),
      addConsumer: { ...either('sendOffsets'), takes: [{ is: 'consumer' }] },
      // The consumer is in the record's metadata; kTransactionCommitOffset in producer.js adds one.
      addOffset: { ...either('sendOffsets'), takes: [RECORD], record: 'taken', needs: 'addConsumer' },
      commit: either('commit'),
      abort: either('abort'),
      cancel: { ...either(), role: 'local-end' },
      completed: { is: 'value', type: 'other', role: 'is-ended' },
      id: other,
    },
  },
  // dist/clients/consumer/messages-stream.js: each message can commit its own offset.
  messagesStream: { kind: 'other', items: 'message', recordEvent: 'data', members: { on: BASE.on } },
  message: {
    kind: 'other',
    isRecord: true,
    members: { commit: { ...either(), role: 'consumer-commit' } },
  },
  // dist/clients/consumer/consumer.js
  consumer: {
    kind: 'consumer',
    members: {
      ...BASE,
      close: either(),
      consume: either(undefined, 'messagesStream'),
      fetch: either(),
      commit: { ...either(), role: 'consumer-commit' },
      listOffsets: either(),
      listOffsetsWithTimestamps: either(),
      listCommittedOffsets: either(),
      getLag: either(),
      startLagMonitoring: sync,
      stopLagMonitoring: sync,
      findGroupCoordinator: either(),
      joinGroup: either(),
      leaveGroup: either(),
      groupId: other,
    },
  },
  other: { kind: 'other', members: {} },
} as const satisfies Readonly<Record<string, ApiType>>;

export const platformatic: ClientProfile = {
  id: 'platformatic',
  errorSearch: 'findErrorBy',
  label: '@platformatic/kafka',
  versions: ['1.35.0', '2.20.0'],
  modules: {
    '@platformatic/kafka': {
      namespace: 'namespace',
      types: {
        Producer: 'producer',
        Consumer: 'consumer',
        Admin: 'other',
        MessagesStream: 'messagesStream',
        ...Object.fromEntries(CLASS_NAMES.map((name) => [name, 'other'])),
      },
      records: ['Message'],
    },
  },
  types: TYPES,
  errorClasses: CHAINS,
  behaviour: {
    operationsOn: 'handle',
    // dist/clients/producer/producer.js, kTransactionEnd: a failed end leaves the transaction as it was, so
    // that the same call sends the same EndTxn again.
    resumesCommit: true,
    resumesAbort: true,
    // The broker refuses the abort once the commit's request has arrived.
    abortProves: ['not-committed'],
    abortsAfterFailedCommit: true,
    // An abort that works, or cancel(), frees the producer.
    stuckAfterFailedEnd: false,
    // dist/clients/producer/producer.js, beginTransaction: the transaction is set before it is prepared.
    ongoingAfterFailedBegin: true,
    ongoingAfterFailedCommit: true,
    secondAbortCuresRefusedAbort: true,
    // dist/clients/producer/producer.js, #performSend: 1.35.0 advances the sequence only on success, 2.15.0
    // before every send.
    reusableAfterFailedSend: 'never',
    initialisedBy: 'begin',
    needsConnect: undefined,
    // dist/clients/base/base.js: a closed client stays closed.
    renewedByReconnect: false,
    canReconnect: false,
    // dist/clients/producer/transaction.js, commit(): waits for no send.
    commitFlushes: false,
    // dist/clients/producer/producer.js, #performSend(): older releases advance the sequence number only on a
    // response.
    parallelSends: { package: '@platformatic/kafka', safeSince: '2.4.0' },
    // dist/clients/producer/producer.js: kPerformDeduplicated gives a second AddPartitionsToTxn or
    // TxnOffsetCommit the result of the first, whatever its arguments.
    mergesRequests: true,
    // dist/protocol/records.d.ts, Message
    offsets: 'bigint',
    alwaysFalse: [],
  },
  transactional: {
    idKeys: [['transactionalId']],
    // dist/clients/producer/producer.js, beginTransaction refuses others.
    required: [{ path: ['idempotent'], value: true, whenAbsent: 'fault' }],
    // dist/clients/producer/producer.js, #initIdempotentProducer: both default to 0, which claims to be an
    // existing producer.
    toReuseId: { producerId: '-1n', producerEpoch: '-1' },
    // dist/clients/producer/producer.js, constructor: randomUUID
    randomByDefault: true,
    inheritsFromKafka: false,
  },
  consumer: {
    // dist/clients/consumer/consumer.js, consume
    autoCommit: { method: 'consume', optionKeys: [['autocommit']], keys: [['autocommit']] },
    streamMethod: 'consume',
  },
  // dist/errors.js, ProtocolError
  brokerFields: ['apiId', 'apiCode', 'errorCode', 'message'],
  variantsOf: (operation) => variantsOfOperation(operation),
};
