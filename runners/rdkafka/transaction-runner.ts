// Runs Kafka transactions with the node-rdkafka API, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.

import { AsyncLocalStorage } from 'node:async_hooks';
import { promisify } from 'node:util';
import type { KafkaConsumer, LibrdKafkaError, Producer, TopicPartitionOffset } from 'node-rdkafka';

export interface Transaction {
  /** Queues a record. If the broker refuses it, the commit fails. */
  produce(...record: Parameters<Producer['produce']>): void;
  sendOffsets(offsets: TopicPartitionOffset[], consumer: KafkaConsumer): Promise<void>;
}

export type Work<T> = (transaction: Transaction) => T | Promise<T>;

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
    return categoryOf(this.cause);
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
    if (producer) await errorOf(promisify(producer.disconnect.bind(producer))());
  }

  async function begin(): Promise<Producer> {
    const producer = current ?? createProducer();
    const isNew = producer !== current;
    if (isNew && producer === previous) throw new Error('createProducer must return a new producer');
    current = previous = producer;
    try {
      if (isNew) {
        await promisify(producer.connect.bind(producer))({});
        await resuming(promisify(producer.initTransactions.bind(producer)));
      }
      await promisify(producer.beginTransaction.bind(producer))();
      return producer;
    } catch (cause) {
      await discardProducer();
      throw new TransactionError('begin', cause, 'aborted');
    }
  }

  async function transact<T>(work: Work<T>): Promise<T> {
    const producer = await begin();
    let calls: Promise<unknown> | undefined;
    let failure: TransactionError | undefined;
    const scope = { isOpen: true };

    /** Starts each call after the one before: librdkafka refuses overlapping ones. */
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

    const sendOffsets = promisify(producer.sendOffsetsToTransaction.bind(producer));
    const commit = promisify(producer.commitTransaction.bind(producer));
    const abort = promisify(producer.abortTransaction.bind(producer));

    let result: T;
    try {
      try {
        result = await scopes.run(scope, work, {
          produce(topic, partition, value, key, timestamp, opaque, headers) {
            try {
              if (!scope.isOpen) throw new Error('The transaction was used after its work had ended');
              calls ??= Promise.resolve();
              producer.produce(topic, partition, value, key, timestamp, opaque, headers);
            } catch (cause) {
              failure ??= new TransactionError('send', cause, 'aborted');
              throw cause;
            }
          },
          sendOffsets: (offsets, consumer) =>
            attempt('sendOffsets', () => resuming(() => sendOffsets(offsets, consumer))),
        });
      } finally {
        // A call that is still under way must not reach the next transaction.
        scope.isOpen = false;
        scopes.disable();
        await calls;
      }
      if (failure) throw failure;
    } catch (error) {
      // The broker refuses an abort that overtakes the first record.
      if (!failure) await errorOf(promisify(producer.flush.bind(producer))(5000));
      const abortError = await errorOf(resuming(abort));
      // After some errors, such as a denied topic, the next transaction would fail despite the abort.
      // librdkafka also repeats an abort unseen, and a delayed copy would abort this producer's next records.
      if (failure || abortError || calls) await discardProducer();
      throw withAbortError(failure ?? error, abortError);
    }

    try {
      await resuming(commit);
    } catch (cause) {
      const hasFailed = (cause as LibrdKafkaError).isTxnRequiresAbort;
      const abortError = hasFailed && (await errorOf(resuming(abort)));
      await discardProducer();
      throw withAbortError(
        new TransactionError('commit', cause, hasFailed ? 'aborted' : 'in-doubt'),
        abortError,
      );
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
  // Unless another failure explains the refusal, a delayed commit of an earlier transaction has committed this one (KAFKA-17754).
  const known = error instanceof TransactionError ? error : undefined;
  if ([abortError, known?.cause ?? abortError].every((one) => codeOf(one) === INVALID_TXN_STATE)) {
    const inDoubt = new TransactionError(known?.operation ?? 'abort', known?.cause ?? error, 'in-doubt');
    return Object.assign(inDoubt, { abortError });
  }
  const target = Object.isExtensible(error) ? error : new TransactionError('abort', error, 'aborted');
  return Object.assign(target as object, { abortError });
}

/** Repeats a call while librdkafka says that it can be resumed. */
async function resuming(call: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await call();
      return;
    } catch (error) {
      if (!(error as LibrdKafkaError).isRetriable || attempt === 3) throw error;
    }
  }
}

const codeOf = (error: unknown): number => (error as { code?: number } | undefined)?.code ?? 0;

/** By the code: librdkafka also asks for an abort after errors that no new transaction cures, such as a record that is too large. */
function categoryOf(error: unknown): Category {
  const { code = 0, isTxnRequiresAbort, isFatal } = Object(error) as Partial<LibrdKafkaError>;
  if (INVALID_CONFIGURATION.includes(code)) return 'invalid-configuration';
  if (isFatal) return 'application-recoverable';
  if (ABORTABLE.includes(code) || (code === INVALID_TXN_STATE && isTxnRequiresAbort))
    return 'producer-abortable';
  if (RETRIABLE.includes(code)) return 'producer-retriable';
  return REFRESH_RETRIABLE.includes(code) ? 'producer-refresh-retriable' : 'application-recoverable';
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
  -185, // ERR__TIMED_OUT
  -192, // ERR__MSG_TIMED_OUT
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
  -181, // ERR__SSL
  -187, // ERR__ALL_BROKERS_DOWN
  -188, // ERR__UNKNOWN_TOPIC
  -190, // ERR__UNKNOWN_PARTITION
  -193, // ERR__RESOLVE
  -195, // ERR__TRANSPORT
];
const ABORTABLE = [
  120, // TRANSACTION_ABORTABLE
  -149, // ERR__INCONSISTENT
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
  -165, // ERR__UNSUPPORTED_FEATURE
  -169, // ERR__AUTHENTICATION
];
/** Abortable only from a send. */
const INVALID_TXN_STATE = 48;
