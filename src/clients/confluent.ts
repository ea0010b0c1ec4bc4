import { onceByKey } from '../support/memoize.ts';
import type { Operation } from '../taxonomy/index.ts';
import { TOPIC_OFFSETS, objectWith } from './argument-shapes.ts';
import { LIBRDKAFKA_CODES } from './codes/librdkafka.ts';
import { ANY_ERROR, chainsOf, TYPE_ERROR, UNKNOWN_VARIANT, withoutDuplicates } from './error-shapes.ts';
import { withForks } from './forks.ts';
import { KAFKAJS_TYPES } from './kafkajs.ts';
import { errorClassesOf, other, promise, sync } from './members.ts';
import type {
  ApiType,
  ArgumentShape,
  ClientProfile,
  ErrorLayer,
  ErrorVariant,
  Member,
  TypeExports,
} from './profile.ts';
import { librdkafkaVariants, rdkafka, RDKAFKA_TYPE_EXPORTS } from './rdkafka.ts';

/* The KafkaJS API of Confluent's package. Sources: paths in @confluentinc/kafka-javascript 1.10.1. */

/** The superclass of each error class. Source: lib/kafkajs/_error.js. */
const SUPERS = {
  KafkaJSError: 'Error',
  KafkaJSPartialMessageError: 'KafkaJSError',
  KafkaJSProtocolError: 'KafkaJSError',
  KafkaJSConnectionError: 'KafkaJSError',
  KafkaJSRequestTimeoutError: 'KafkaJSError',
  KafkaJSSASLAuthenticationError: 'KafkaJSError',
  KafkaJSOffsetOutOfRange: 'KafkaJSProtocolError',
  KafkaJSGroupCoordinatorNotFound: 'KafkaJSError',
  KafkaJSNotImplemented: 'KafkaJSError',
  KafkaJSTimeout: 'KafkaJSError',
  KafkaJSCreateTopicError: 'KafkaJSProtocolError',
  KafkaJSDeleteGroupsError: 'KafkaJSError',
  KafkaJSDeleteTopicRecordsError: 'KafkaJSError',
  KafkaJSAggregateError: 'Error',
  KafkaJSNoBrokerAvailableError: 'KafkaJSError',
  // Read in 1.11.1; 1.10.1 does not have them.
  SerializationError: 'KafkaJSError',
  KeySerializationError: 'SerializationError',
  ValueSerializationError: 'SerializationError',
  DeserializationError: 'KafkaJSError',
  KeyDeserializationError: 'DeserializationError',
  ValueDeserializationError: 'DeserializationError',
} as const;

type ConfluentClass = keyof typeof SUPERS;

const CHAINS = chainsOf(SUPERS);

/** Which class a code gets. Source: lib/kafkajs/_common.js, createKafkaJsErrorFromLibRdKafkaError. */
const CLASS_BY_CODE: Readonly<Record<number, ConfluentClass>> = {
  [LIBRDKAFKA_CODES.ERR_OFFSET_OUT_OF_RANGE]: 'KafkaJSOffsetOutOfRange',
  [LIBRDKAFKA_CODES.ERR_REQUEST_TIMED_OUT]: 'KafkaJSRequestTimeoutError',
  [LIBRDKAFKA_CODES.ERR__PARTIAL]: 'KafkaJSPartialMessageError',
  [LIBRDKAFKA_CODES.ERR__AUTHENTICATION]: 'KafkaJSSASLAuthenticationError',
  [LIBRDKAFKA_CODES.ERR__NOT_IMPLEMENTED]: 'KafkaJSNotImplemented',
  [LIBRDKAFKA_CODES.ERR__TIMED_OUT]: 'KafkaJSTimeout',
  [LIBRDKAFKA_CODES.ERR__ALL_BROKERS_DOWN]: 'KafkaJSNoBrokerAvailableError',
  [LIBRDKAFKA_CODES.ERR__TRANSPORT]: 'KafkaJSConnectionError',
};

/** For this code the conversion names a class that does not exist: it throws, and the call never settles. */
const NEVER_SETTLES = LIBRDKAFKA_CODES.ERR_COORDINATOR_NOT_AVAILABLE;

function classOf(code: number): ConfluentClass {
  return CLASS_BY_CODE[code] ?? (code > 0 ? 'KafkaJSProtocolError' : 'KafkaJSError');
}

const CODES = Object.entries(LIBRDKAFKA_CODES);

/** lib/kafkajs/_error.js, constructor: a code with no name or with several has the type -1. */
function typeOfCode(code: number): string | number {
  const [only, ...others] = CODES.filter((entry) => entry[1] === code);
  return only && others.length === 0 ? only[0] : LIBRDKAFKA_CODES.ERR_UNKNOWN;
}

/** The flags read properties that librdkafka's errors do not have: they are false whatever happened. */
function kafkaJSError(code: number, name = classOf(code)): ErrorLayer {
  return {
    classes: CHAINS[name] ?? [name],
    fields: { name, code, type: typeOfCode(code), retriable: false, fatal: false, abortable: false },
  };
}

/** An error of the callback API as the promise API rejects with it. */
function converted(found: ErrorVariant): readonly ErrorVariant[] {
  // Only the unknown error has `open` fields, and it has no code to convert.
  if (found.open !== undefined) return [found];
  const { code } = found.layers[0].fields;
  if (typeof code !== 'number' || code === NEVER_SETTLES) return [];
  return [{ ...found, layers: [kafkaJSError(code)] }];
}

const fromCallback = (operation: Operation): readonly ErrorVariant[] =>
  librdkafkaVariants(operation, 'callback').flatMap(converted);

function local(code: number): ErrorVariant {
  return { row: 'local', layers: [kafkaJSError(code)] };
}

const STATE = local(LIBRDKAFKA_CODES.ERR__STATE);
const ARGUMENT = local(LIBRDKAFKA_CODES.ERR__INVALID_ARG);

/**
 * lib/kafkajs/_producer.js of 1.11.1, send: a serializer has thrown the cause, before any record of the call
 * is produced.
 */
const SERIALIZATION: readonly ErrorVariant[] = [
  kafkaJSError(LIBRDKAFKA_CODES.ERR__KEY_SERIALIZATION, 'KeySerializationError'),
  kafkaJSError(LIBRDKAFKA_CODES.ERR__VALUE_SERIALIZATION, 'ValueSerializationError'),
].map((error) => ({ row: 'local', layers: [error, ANY_ERROR] }));

const BEFORE_1_11 = '<1.11.0-0';
const SINCE_1_11 = '>=1.11.0-0';

/** Limits variants to a range of releases. The unknown error, whose fields are `open`, belongs to all. */
const onlyIn = (releases: string, variants: readonly ErrorVariant[]): readonly ErrorVariant[] =>
  variants.map((variant) => (variant.open ? variant : { ...variant, releases }));

const VARIANTS: Readonly<Record<Operation, () => readonly ErrorVariant[]>> = {
  // lib/kafkajs/_kafka.js: settings in the wrong place, without a code
  create: () => [UNKNOWN_VARIANT, local(LIBRDKAFKA_CODES.ERR_UNKNOWN)],
  // lib/kafkajs/_producer.js, connect: the connection's error is converted, that of initTransactions only
  // since 1.11 (#connectWithRetries).
  init: () => [
    ...onlyIn(BEFORE_1_11, librdkafkaVariants('init', 'callback')),
    ...onlyIn(SINCE_1_11, fromCallback('init')),
    // Since 1.11, what a serializer's builder throws is passed on.
    { row: 'RuntimeException', layers: [TYPE_ERROR], releases: SINCE_1_11 },
    { row: 'AuthenticationException', layers: [kafkaJSError(LIBRDKAFKA_CODES.ERR__AUTHENTICATION)] },
    { row: 'NetworkException', layers: [kafkaJSError(LIBRDKAFKA_CODES.ERR__TRANSPORT)] },
    { row: 'NetworkException', layers: [kafkaJSError(LIBRDKAFKA_CODES.ERR__ALL_BROKERS_DOWN)] },
    { row: 'NetworkException', layers: [kafkaJSError(LIBRDKAFKA_CODES.ERR__RESOLVE)] },
    { row: 'NetworkException', layers: [kafkaJSError(LIBRDKAFKA_CODES.ERR__SSL)] },
    { row: 'TimeoutException', layers: [kafkaJSError(LIBRDKAFKA_CODES.ERR__TIMED_OUT)] },
    STATE,
    ARGUMENT,
    local(LIBRDKAFKA_CODES.ERR__NOT_IMPLEMENTED),
  ],
  begin: () => fromCallback('begin'),
  // send: what produce throws is passed on unchanged, delivery reports are converted.
  send: () => [
    ...librdkafkaVariants('send', 'sync'),
    ...fromCallback('send'),
    STATE,
    ARGUMENT,
    ...SERIALIZATION,
  ],
  sendOffsets: () => [...fromCallback('sendOffsets'), STATE, ARGUMENT],
  commit: () => [...fromCallback('commit'), STATE],
  abort: () => [...fromCallback('abort'), STATE],
  close: () => [UNKNOWN_VARIANT],
};

const variantsOfOperation = onceByKey((operation: Operation) => withoutDuplicates(VARIANTS[operation]()));

/** A member of the `rdkafka` profile, with that profile's prefix on its type names. */
function fromRdkafka(member: Member): Member {
  const qualified = (name: string) => (name === 'this' ? name : `rdkafka:${name}`);
  switch (member.is) {
    case 'method':
      return member.returns === undefined ? member : { ...member, returns: qualified(member.returns) };
    case 'value':
      return { ...member, type: qualified(member.type) };
    case 'class':
      return { ...member, constructs: qualified(member.constructs) };
    default:
      return member;
  }
}

const OFFSETS: ArgumentShape = {
  is: 'object',
  fields: { consumer: { is: 'consumer' }, topics: TOPIC_OFFSETS },
  refused: ['consumerGroupId'],
};

const TYPES = {
  // lib/index.js: the callback API at the top, both APIs as namespaces
  module: {
    kind: 'namespace',
    members: {
      ...Object.fromEntries(
        Object.entries(rdkafka.types['namespace']?.members ?? {}).map(([name, member]) => [
          name,
          fromRdkafka(member),
        ]),
      ),
      RdKafka: { is: 'value', type: 'rdkafka:namespace' },
      KafkaJS: { is: 'value', type: 'namespace' },
      IsolationLevel: other,
      OffsetSpec: other,
      ConsumerGroupStates: other,
      ConsumerGroupTypes: other,
      AclOperationTypes: other,
    },
  },
  // lib/kafkajs/_kafka.js
  namespace: {
    kind: 'namespace',
    members: {
      Kafka: { is: 'class', constructs: 'kafka' },
      ...errorClassesOf(SUPERS),
      ErrorCodes: { is: 'codes', values: LIBRDKAFKA_CODES },
      isKafkaJSError: { is: 'error-predicate', classes: ['KafkaJSError'] },
      isRebalancing: sync,
      logLevel: other,
      PartitionAssigners: other,
      PartitionAssignors: other,
      CompressionTypes: other,
      ConsumerGroupTypes: other,
      ConsumerGroupStates: other,
      AclOperationTypes: other,
      IsolationLevel: other,
    },
    // MIGRATION.md, "Error Handling", shows this name.
    absent: ['ErrorCode'],
  },
  kafka: {
    kind: 'kafka',
    members: {
      producer: { is: 'method', style: 'sync', operation: 'create', returns: 'producer' },
      consumer: { is: 'method', style: 'sync', returns: 'consumer' },
      admin: { is: 'method', style: 'sync', returns: 'other' },
    },
  },
  // lib/kafkajs/_producer.js: connect runs initTransactions, transaction() resolves to the producer.
  producer: {
    kind: 'producer',
    members: {
      connect: promise('init'),
      disconnect: promise('close'),
      transaction: promise('begin', 'this'),
      // lib/producer.js, produce: throws without a topic
      send: { ...promise('send'), membership: 'join', takes: [objectWith('topic', 'messages')] },
      // lib/kafkajs/_producer.js, sendBatch: throws without `topicMessages`
      sendBatch: { ...promise('send'), membership: 'join', takes: [objectWith('topicMessages')] },
      // lib/kafkajs/_producer.js, sendOffsets: throws without a consumer and with a group id
      sendOffsets: { ...promise('sendOffsets'), takes: [OFFSETS] },
      commit: promise('commit'),
      abort: promise('abort'),
      isActive: { ...sync, role: 'is-active' },
      flush: promise(),
      logger: sync,
      setSaslCredentials: sync,
      setSaslCredentialProvider: sync,
      dependentAdmin: { ...sync, returns: 'other' },
      // Since 1.11.
      clusterId: promise(),
    },
  },
  // lib/kafkajs/_consumer.js
  consumer: {
    kind: 'consumer',
    members: {
      connect: promise(),
      disconnect: promise(),
      subscribe: promise(),
      stop: promise(),
      run: { ...promise(), handlers: { eachBatch: 'batchPayload' } },
      storeOffsets: sync,
      commitOffsets: { ...promise(), role: 'consumer-commit' },
      committed: promise(),
      seek: sync,
      pause: sync,
      paused: sync,
      resume: sync,
      assignment: sync,
      logger: sync,
      setSaslCredentialProvider: sync,
      dependentAdmin: { ...sync, returns: 'other' },
    },
  },
  // types/kafkajs.d.ts, EachBatchPayload; lib/kafkajs/_consumer.js, #createBatchPayload
  batchPayload: { ...KAFKAJS_TYPES.batchPayload, unimplemented: ['uncommittedOffsets'] },
  other: { kind: 'other', members: {} },
} as const satisfies Readonly<Record<string, ApiType>>;

/** types/kafkajs.d.ts; there a Transaction is a Producer. */
const KAFKAJS_EXPORTS: TypeExports = {
  Kafka: 'kafka',
  Producer: 'producer',
  Transaction: 'producer',
  Consumer: 'consumer',
  EachBatchPayload: 'batchPayload',
  Admin: 'other',
  ...Object.fromEntries(Object.keys(SUPERS).map((name) => [name, 'other'])),
};

function prefixed(types: TypeExports, path: string, owner: string): TypeExports {
  return Object.fromEntries(Object.entries(types).map(([name, type]) => [path + name, owner + type]));
}

export const confluent: ClientProfile = {
  id: 'confluent',
  label: '@confluentinc/kafka-javascript',
  versions: ['1.10.1', '1.11.1'],
  modules: withForks({
    '@confluentinc/kafka-javascript': {
      namespace: 'module',
      types: {
        ...prefixed(RDKAFKA_TYPE_EXPORTS, '', 'rdkafka:'),
        ...prefixed(RDKAFKA_TYPE_EXPORTS, 'RdKafka.', 'rdkafka:'),
        ...prefixed(KAFKAJS_EXPORTS, 'KafkaJS.', ''),
      },
      records: ['Message', 'RdKafka.Message', 'KafkaJS.KafkaMessage'],
    },
    // No exports map: declarations and sources are reached directly, too.
    '@confluentinc/kafka-javascript/types/kafkajs': {
      namespace: 'namespace',
      types: KAFKAJS_EXPORTS,
      records: ['KafkaMessage'],
    },
    '@confluentinc/kafka-javascript/types/rdkafka': {
      namespace: 'rdkafka:namespace',
      types: prefixed(RDKAFKA_TYPE_EXPORTS, '', 'rdkafka:'),
      records: ['Message'],
    },
    '@confluentinc/kafka-javascript/lib/kafkajs': { namespace: 'namespace', types: KAFKAJS_EXPORTS },
  }),
  types: TYPES,
  // Raw errors of the callback API also escape from connect and send.
  errorClasses: { ...CHAINS, ...rdkafka.errorClasses },
  behaviour: {
    ...rdkafka.behaviour,
    initialisedBy: 'connect',
    needsConnect: 'begin',
    // lib/kafkajs/_producer.js: a second connect() throws.
    renewedByReconnect: false,
    canReconnect: false,
    // lib/kafkajs/_producer.js of 1.11.1, send: awaits the serializers before it produces.
    delaysSends: ['js.key.serializer.builder', 'js.value.serializer.builder'],
    // types/kafkajs.d.ts, MessageSetEntry
    offsets: 'string',
    // lib/kafkajs/_common.js, createKafkaJsErrorFromLibRdKafkaError
    alwaysFalse: ['retriable', 'fatal', 'abortable'],
  },
  transactional: {
    // lib/kafkajs/_producer.js, #kafkaJSToProducerConfig
    idKeys: [['kafkaJS', 'transactionalId'], ['transactional.id']],
    // lib/kafkajs/_kafka.js, producer: throws on a key that belongs under kafkaJS
    refusedIdKeys: [['transactionalId']],
    // MIGRATION.md: the id switches idempotence on; switched off beside it, librdkafka refuses.
    required: [
      { path: ['kafkaJS', 'idempotent'], value: true, whenAbsent: 'fine' },
      { path: ['enable.idempotence'], value: true, whenAbsent: 'fine' },
    ],
    // librdkafka/src/rdkafka_conf.c, rd_kafka_topic_conf_finalize
    timeoutKeys: [['transaction.timeout.ms'], ['kafkaJS', 'transactionTimeout']],
    randomByDefault: false,
    // lib/kafkajs/_kafka.js, #mergeConfiguration
    inheritsFromKafka: true,
  },
  // lib/kafkajs/_consumer.js, #kafkaJSToConsumerConfig: a native key overrides the other.
  consumer: { autoCommit: { optionKeys: [], keys: [['enable.auto.commit'], ['kafkaJS', 'autoCommit']] } },
  variantsOf: (operation) => variantsOfOperation(operation),
  releases: { package: '@confluentinc/kafka-javascript', ranges: [BEFORE_1_11, SINCE_1_11] },
};
