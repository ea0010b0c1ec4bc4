// Runs Kafka transactions with kafkajs, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Message, Producer, RecordMetadata, TopicMessages, Transaction } from 'kafkajs';

export type Work<T> = (
  transaction: Pick<Transaction, 'send' | 'sendBatch' | 'sendOffsets'>,
) => T | Promise<T>;

/** The error categories of KIP-1050. */
export type Category =
  | 'producer-retriable'
  | 'producer-refresh-retriable'
  | 'producer-abortable'
  | 'application-recoverable'
  | 'invalid-configuration';

type Operation = 'begin' | 'send' | 'sendOffsets' | 'commit' | 'abort';

/** A Kafka failure. `cause` is the client's error. */
export class TransactionError extends Error {
  override readonly name = 'TransactionError';
  declare readonly cause: unknown;
  readonly operation: Operation;
  /** `aborted`: nothing is committed. `in-doubt`: everything or nothing is, so running the work again may duplicate it. */
  readonly outcome: 'aborted' | 'in-doubt';
  /** Set if the abort failed too. The next `run`, or the broker's time-out, then ends the transaction. */
  declare readonly abortError?: unknown;

  constructor(operation: Operation, cause: unknown, outcome: 'aborted' | 'in-doubt') {
    super(`Kafka ${operation} failed, transaction ${outcome}: ${String(cause)}`);
    this.cause = cause;
    this.operation = operation;
    this.outcome = outcome;
  }

  get category(): Category {
    return categoryOf(this.cause, this.operation);
  }
}

export interface TransactionRunner {
  /**
   * Runs `work` in a transaction after all earlier calls, commits, and resolves to the result of `work`. Rejects with a
   * TransactionError if Kafka fails, or with the error of `work` after an abort. `work` must not wait for `run` or `close`.
   */
  run<T>(work: Work<T>): Promise<T>;
  /** Waits for the earlier calls of `run`, and closes the producer. Later calls reject. */
  close(): Promise<void>;
}

/** `createProducer` must return a new, unconnected producer on each call, always with the same transactional id. */
export function createTransactionRunner(createProducer: () => Producer): TransactionRunner {
  let current: Producer | undefined;
  let previous: Producer | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  const scopes = new AsyncLocalStorage<{ isOpen: boolean }>();

  function enqueue<T>(task: () => Promise<T>): Promise<T> {
    const caller = scopes.getStore();
    return new Promise((resolve, reject) => {
      let isDeadlocked = false;
      // Work may start another call, but cannot end while it waits for that call.
      if (caller?.isOpen) {
        setTimeout(() => {
          isDeadlocked = caller.isOpen;
          if (isDeadlocked)
            reject(new Error('The work of a transaction must not wait for run() or close() of its runner'));
        }, 1000);
      }
      queue = queue.then(() => (isDeadlocked ? undefined : task().then(resolve, reject)));
    });
  }

  /** The next producer ends whatever transaction this one leaves open, so a failure to close loses nothing. */
  async function discardProducer(): Promise<void> {
    const producer = current;
    current = undefined;
    if (!producer) return;
    // The remaining requests of a failed send can connect again, which would keep the process alive.
    producer.on('producer.network.request', () => void errorOf(producer.disconnect()));
    await errorOf(producer.disconnect());
  }

  async function begin(): Promise<Transaction> {
    const producer = current ?? createProducer();
    const isNew = producer !== current;
    if (isNew && producer === previous) throw new Error('createProducer must return a new producer');
    current = previous = producer;
    try {
      if (isNew) await producer.connect();
      return await producer.transaction();
    } catch (cause) {
      await discardProducer();
      throw new TransactionError('begin', cause, 'aborted');
    }
  }

  async function transact<T>(work: Work<T>): Promise<T> {
    const transaction = await begin();
    let calls: Promise<unknown> | undefined;
    let failure: TransactionError | undefined;
    const scope = { isOpen: true };

    /** Starts each call after the one before: overlapping sends can take each other's sequence numbers. */
    async function attempt<R>(operation: Operation, call: () => Promise<R>): Promise<R> {
      if (!scope.isOpen) throw new Error('The transaction was used after its work had ended');
      const result = Promise.resolve(calls).then(() => {
        if (failure) throw failure.cause;
        return call();
      });
      // A failure counts whether or not `work` catches it.
      calls = result.catch(
        (cause: unknown) => (failure ??= new TransactionError(operation, cause, 'aborted')),
      );
      return result;
    }

    let result: T;
    try {
      try {
        result = await scopes.run(scope, work, {
          send: (record) => attempt('send', () => verified((watch) => transaction.send(watch(record)))),
          sendBatch: (batch) =>
            attempt('send', () =>
              verified((watch) =>
                transaction.sendBatch({ ...batch, topicMessages: byTopic(batch.topicMessages).map(watch) }),
              ),
            ),
          sendOffsets: (offsets) => attempt('sendOffsets', () => transaction.sendOffsets(offsets)),
        });
      } finally {
        // A call that is still under way must not reach the next transaction.
        scope.isOpen = false;
        scopes.disable();
        await calls;
      }
      if (failure) throw failure;
    } catch (error) {
      const abortError = await errorOf(transaction.abort());
      // After a failed send, kafkajs reuses sequence numbers, and the broker would drop the next records as duplicates.
      if (failure || abortError) await discardProducer();
      throw withAbortError(failure ?? error, abortError);
    }

    try {
      await transaction.commit();
    } catch (cause) {
      // kafkajs can neither repeat nor abort a failed commit.
      await discardProducer();
      throw new TransactionError('commit', cause, 'in-doubt');
    }
    return result;
  }

  return {
    run: (work) =>
      isClosed
        ? Promise.reject(new Error('The transaction runner is closed'))
        : enqueue(() => transact(work)),
    close() {
      isClosed = true;
      return enqueue(discardProducer);
    },
  };
}

const errorOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => undefined,
    (error: unknown) => error,
  );

/** Adds the failure of an abort to the error that led to the abort. */
function withAbortError(error: unknown, abortError: unknown): unknown {
  if (!abortError) return error;
  const target = Object.isExtensible(error) ? error : new TransactionError('abort', error, 'aborted');
  return Object.assign(target as object, { abortError });
}

type Groups = Record<string, [Message, ...Message[]]>;

class UnsafeRetryError extends Error {}

/**
 * Makes the retries of kafkajs safe. Each retry partitions the messages anew, skips a partition that has moved to a broker which has
 * answered, and writes again to a broker that is only slow. No public API shows this, so `watch` relies on how kafkajs reads messages:
 * it groups them by partition with `reduce`, and reads `headers` when it writes a request.
 */
async function verified(
  send: (watch: <R extends TopicMessages>(record: R) => R) => Promise<RecordMetadata[]>,
): Promise<RecordMetadata[]> {
  const batches: { topic: string; partition: number; writes: number }[] = [];

  function countWrites(topic: string, groups: Groups): Groups {
    for (const [partition, messages] of Object.entries(groups)) {
      const batch = { topic, partition: Number(partition), writes: 0 };
      const [first] = messages;
      const get = () => {
        batch.writes += 1;
        return first.headers;
      };
      messages[0] = Object.defineProperty({ ...first }, 'headers', { get, enumerable: true });
      batches.push(batch);
    }
    return groups;
  }

  const results = await send((record) => {
    let groups: Groups | undefined;
    const groupOnce = (add: (groups: Groups, message: Message) => Groups) =>
      (groups ??= countWrites(record.topic, record.messages.reduce(add, {})));
    return {
      ...record,
      messages: Object.defineProperty([...record.messages], 'reduce', { value: groupOnce }),
    };
  });
  for (const { topic, partition, writes } of batches) {
    const isAcknowledged = results.some((one) => one.topicName === topic && one.partition === partition);
    // A lone batch is repeated with its sequence number, so the broker stores it once.
    if (!isAcknowledged || (writes > 1 && batches.length > 1))
      throw new UnsafeRetryError(`A retry may have lost or doubled records of ${topic}-${partition}`);
  }
  return results;
}

/** kafkajs would merge the entries of a topic itself, into an array that is not watched. */
function byTopic(entries: TopicMessages[] = []): TopicMessages[] {
  const merged = new Map<string, Message[]>();
  for (const { topic, messages } of entries) merged.set(topic, [...(merged.get(topic) ?? []), ...messages]);
  return Array.from(merged, ([topic, messages]) => ({ topic, messages }));
}

function categoryOf(error: unknown, operation: Operation): Category {
  const { cause, originalError } = Object(error) as { cause?: unknown; originalError?: unknown };
  // The retrier of kafkajs wraps the real error, in version 1 as `originalError`.
  if (cause ?? originalError) return categoryOf(cause ?? originalError, operation);
  if (error instanceof UnsafeRetryError) return 'producer-abortable';
  const { name = '', code = 0 } = Object(error) as { name?: string; code?: number };
  if (RETRIABLE.includes(code) || /^KafkaJS\w*Timeout/.test(name)) return 'producer-retriable';
  // Not KafkaJSGroupCoordinatorNotFound, which also stands for a denied transactional id.
  if (REFRESH_RETRIABLE.includes(code) || /^KafkaJS\w*(Connection|BrokerNotFound|NotLoaded)/.test(name))
    return 'producer-refresh-retriable';
  if (INVALID_CONFIGURATION.includes(code) || /^KafkaJS(SASL|ServerDoesNotSupport)/.test(name))
    return 'invalid-configuration';
  // kafkajs also gets this code in place of TRANSACTION_ABORTABLE.
  return code === INVALID_TXN_STATE && operation === 'send'
    ? 'producer-abortable'
    : 'application-recoverable';
}

// Error codes by category, generated from the table of `kafka-transactions taxonomy`. All others are application-recoverable.
const RETRIABLE = [
  2, // CORRUPT_MESSAGE
  7, // REQUEST_TIMED_OUT
  14, // COORDINATOR_LOAD_IN_PROGRESS
  19, // NOT_ENOUGH_REPLICAS
  20, // NOT_ENOUGH_REPLICAS_AFTER_APPEND
  51, // CONCURRENT_TRANSACTIONS
  75, // UNKNOWN_LEADER_EPOCH
  88, // UNSTABLE_OFFSET_COMMIT
  89, // THROTTLING_QUOTA_EXCEEDED
];
const REFRESH_RETRIABLE = [
  3, // UNKNOWN_TOPIC_OR_PARTITION
  5, // LEADER_NOT_AVAILABLE
  6, // NOT_LEADER_OR_FOLLOWER
  9, // REPLICA_NOT_AVAILABLE
  13, // NETWORK_EXCEPTION
  15, // COORDINATOR_NOT_AVAILABLE
  16, // NOT_COORDINATOR
  56, // KAFKA_STORAGE_ERROR
  74, // FENCED_LEADER_EPOCH
  100, // UNKNOWN_TOPIC_ID
];
const INVALID_CONFIGURATION = [
  17, // INVALID_TOPIC_EXCEPTION
  18, // RECORD_LIST_TOO_LARGE
  21, // INVALID_REQUIRED_ACKS
  29, // TOPIC_AUTHORIZATION_FAILED
  30, // GROUP_AUTHORIZATION_FAILED
  31, // CLUSTER_AUTHORIZATION_FAILED
  33, // UNSUPPORTED_SASL_MECHANISM
  34, // ILLEGAL_SASL_STATE
  35, // UNSUPPORTED_VERSION
  43, // UNSUPPORTED_FOR_MESSAGE_FORMAT
  53, // TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  58, // SASL_AUTHENTICATION_FAILED
  87, // INVALID_RECORD
];
/** Abortable only from a send. */
const INVALID_TXN_STATE = 48;
