/*
 * The signs by which code looks like Kafka's, or like a database's, before anything is resolved. Databases
 * spell their transactions much as Kafka's clients do. These signs choose what to analyse and what to mention
 * in a note. A report also needs the calls of a client's API.
 */

/**
 * The methods that database libraries (Knex, Sequelize, TypeORM, MongoDB) have, and that no Kafka client has.
 */
export const DATABASE_METHODS: readonly string[] = [
  'startTransaction',
  'rollback',
  'rollbackTransaction',
  'query',
];

/** Whether a text or a package name contains the word Kafka. */
export const mentionsKafka = (text: string): boolean => /kafka/i.test(text);

/** Whether a text mentions Kafka, or a method or a setting that only its clients have. */
export const mentionsKafkaApi = (text: string): boolean =>
  mentionsKafka(text) || /sendOffsets|initTransactions|transactional\W?id/i.test(text);

/** Whether a name or a text mentions Kafka or a producer. */
export const mentionsProducer = (text: string): boolean => mentionsKafka(text) || /producer/i.test(text);

/** Whether a text may begin a Kafka transaction, even if nothing in it identifies a client. */
export function mayHaveUntracedBegin(text: string, isKafkaProject: boolean): boolean {
  if (!/\.\s*(?:transaction|beginTransaction)\b/.test(text)) return false;
  if (mentionsKafka(text)) return true;
  return isKafkaProject && (mentionsProducer(text) || /\.\s*(?:send|produce)/i.test(text));
}

/**
 * Whether the code around a `transaction()` uses Kafka's words. A database rolls back where a producer
 * aborts.
 */
export const hasKafkaWords = (code: string): boolean =>
  mentionsProducer(code) || /\btopic|\babort/i.test(code);

/** Whether a name or a text has, in any spelling, an error that only Kafka's transactions have. */
export const namesTransactionError = (text: string): boolean =>
  /(?:transaction|txn|producer)[_-]?abortable|application[_-]?recoverable|producer[_-]?fenced/i.test(text);

/**
 * Errors that no other system has, by their protocol and Java names. `REQUEST_TIMED_OUT` could be anybody's.
 */
const KAFKA_ERRORS = [
  'TRANSACTION_ABORTABLE',
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_(?:EPOCH|ID_MAPPING)',
  'INVALID_TXN_STATE',
  'UNKNOWN_PRODUCER_ID',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'CONCURRENT_TRANSACTIONS',
  'TRANSACTION_COORDINATOR_FENCED',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'FENCED_INSTANCE_ID',
  'NOT_COORDINATOR',
  'COORDINATOR_(?:NOT_AVAILABLE|LOAD_IN_PROGRESS)',
  'NOT_ENOUGH_REPLICAS(?:_AFTER_APPEND)?',
  'NOT_LEADER_(?:OR_FOLLOWER|FOR_PARTITION)',
  'UNKNOWN_TOPIC_OR_PARTITION',
  '(?:TransactionAbortable|ApplicationRecoverable|ProducerFenced|FencedInstanceId|Kafka)Exception',
  '(?:InvalidProducerEpoch|InvalidPidMapping|InvalidTxnState|UnknownProducerId|NotCoordinator)Exception',
  '(?:TransactionalIdAuthorization|ConcurrentTransactions|OutOfOrderSequence)Exception',
];
const KAFKA_ERROR = new RegExp(`(?:${KAFKA_ERRORS.join('|')})\\b`);

/** Whether a name or a text has librdkafka's flag for an abortable error, or one of its own codes. */
export const namesLibrdkafkaError = (text: string): boolean =>
  /\bisTxnRequiresAbort\b|\bERR__[A-Z]/.test(text);

/** The names that JavaScript clients use, such as `KafkaProtocolError`, `AbortableError` and `abortable`. */
const CLIENT_ERROR = /\bKafka\w*Error\b|AbortableError\b|(?:^|[.'"]|\bis)[aA]bortable\b/;

/** Whether a name or a text has the name of an error that only Kafka has. */
export const namesKafkaError = (text: string): boolean => KAFKA_ERROR.test(text) || CLIENT_ERROR.test(text);

/**
 * `admin.fetchOffsets()`, `consumer.committed()` and `admin.listConsumerGroupOffsets()` read the offsets that
 * a group has committed. This can remove a report of a replay.
 */
export const looksLikeReadOfCommittedOffsets = (name: string): boolean =>
  /^(?:committed|fetchOffsets|list(?:Committed|ConsumerGroup)Offsets)$/.test(name);
