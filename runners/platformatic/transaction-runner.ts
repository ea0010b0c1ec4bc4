// Runs Kafka transactions with @platformatic/kafka, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Consumer, Message, Producer, ProduceResult, SendOptions } from '@platformatic/kafka';

type Transaction<K, V, HK, HV> = NonNullable<Producer<K, V, HK, HV>['transaction']>;

export type Work<T, K, V, HK, HV> = (transaction: {
  send(options: SendOptions<K, V, HK, HV>): Promise<ProduceResult>;
  addConsumer<A, B, C, D>(consumer: Consumer<A, B, C, D>): Promise<void>;
  addOffset<A, B, C, D>(message: Message<A, B, C, D>): Promise<void>;
}) => T | Promise<T>;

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

export interface TransactionRunner<K, V, HK, HV> {
  /**
   * Runs `work` in a transaction after all earlier calls, commits, and resolves to the result of `work`. Rejects with a
   * TransactionError if Kafka fails, or with the error of `work` after an abort. `work` must not wait for `run` or `close`.
   */
  run<T>(work: Work<T, K, V, HK, HV>): Promise<T>;
  /** Waits for the earlier calls of `run`, and closes the producer. Later calls reject. */
  close(): Promise<void>;
}

/** `createProducer` must return a new, unconnected producer on each call, always with the same transactional id. */
export function createTransactionRunner<K, V, HK, HV>(
  createProducer: () => Producer<K, V, HK, HV>,
): TransactionRunner<K, V, HK, HV> {
  let current: Producer<K, V, HK, HV> | undefined;
  let previous: Producer<K, V, HK, HV> | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  /** How often the transaction's commit or abort was sent. A delayed copy would end this producer's next one (KAFKA-17754). */
  let endRequests = 0;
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
    await producer?.close().catch(() => undefined);
  }

  async function begin(): Promise<Transaction<K, V, HK, HV>> {
    if (current && !(await hasCoordinator(current))) await discardProducer();
    const producer = current ?? createProducer();
    const isNew = producer !== current;
    if (isNew && producer === previous) throw new Error('createProducer must return a new producer');
    current = previous = producer;
    endRequests = 0;
    if (isNew) {
      producer.on('client:performWithRetry', (request: string) => {
        if (request === 'endTransaction') endRequests += 1;
      });
    }
    try {
      return await producer.beginTransaction();
    } catch (cause) {
      await discardProducer();
      throw new TransactionError('begin', cause, 'aborted');
    }
  }

  async function transact<T>(work: Work<T, K, V, HK, HV>): Promise<T> {
    const transaction = await begin();
    let calls: Promise<unknown> | undefined;
    let failure: TransactionError | undefined;
    const scope = { isOpen: true };

    /** Starts each call after the one before: overlapping calls lose offsets, and before 2.4.0 records. */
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
          send: ({ messages: [...messages], ...options }) =>
            attempt('send', () => transaction.send({ ...options, messages })),
          addConsumer: (consumer) => attempt('sendOffsets', () => transaction.addConsumer(consumer)),
          addOffset: (message) => attempt('sendOffsets', () => transaction.addOffset(message)),
        });
      } finally {
        // A call that is still under way must not reach the next transaction.
        scope.isOpen = false;
        scopes.disable();
        await calls;
      }
      if (failure) throw failure;
    } catch (error) {
      const abortError = await errorOf(calls ? transaction.abort() : transaction.cancel());
      // After a failed send, the client's sequence numbers are wrong, and the broker would drop or refuse the next records.
      if (failure || abortError || endRequests > 1) await discardProducer();
      throw withAbortError(failure ?? error, abortError);
    }

    try {
      // The broker refuses to end a transaction that it has not heard of.
      await (calls ? resuming(() => transaction.commit()) : transaction.cancel());
    } catch (cause) {
      const hasFailed = hasCode(cause, ABORTABLE);
      const abortError = hasFailed && (await errorOf(transaction.abort()));
      await discardProducer();
      throw withAbortError(
        new TransactionError('commit', cause, hasFailed ? 'aborted' : 'in-doubt'),
        abortError,
      );
    }
    if (endRequests > 1) await discardProducer();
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

/** Version 1 throws an uncaught TypeError when it uses a coordinator that has left the cluster. */
const hasCoordinator = <K, V, HK, HV>(producer: Producer<K, V, HK, HV>): Promise<boolean> =>
  producer.metadata({ topics: [], forceUpdate: true }).then(
    ({ brokers }) => brokers.has(producer.coordinatorId),
    () => false,
  );

/** A commit that has timed out or lost its connection is resumed by the same call. */
async function resuming(call: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await call();
      return;
    } catch (error) {
      if (!find(error, 'code', 'PLT_KFK_NETWORK') || attempt === 3) throw error;
    }
  }
}

/** Searches an error and those nested in it. */
const find = (error: unknown, field: string, value: unknown): Error | null | undefined =>
  (error as { findBy?: (field: string, value: unknown) => Error | null } | undefined)?.findBy?.(field, value);

const hasCode = (error: unknown, codes: number[]): boolean =>
  codes.some((code) => find(error, 'apiCode', code));

function categoryOf(error: unknown, operation: Operation): Category {
  if (hasCode(error, ABORTABLE) || (operation === 'send' && hasCode(error, [INVALID_TXN_STATE])))
    return 'producer-abortable';
  if (hasCode(error, INVALID_CONFIGURATION) || find(error, 'code', 'PLT_KFK_UNSUPPORTED_API'))
    return 'invalid-configuration';
  if (hasCode(error, RETRIABLE)) return 'producer-retriable';
  if (hasCode(error, REFRESH_RETRIABLE)) return 'producer-refresh-retriable';
  const network = find(error, 'code', 'PLT_KFK_NETWORK');
  if (!network) return 'application-recoverable';
  // A refused login arrives as a lost connection, and a time-out has the code of one.
  if (find((network as { cause?: unknown }).cause, 'code', 'PLT_KFK_AUTHENTICATION'))
    return 'invalid-configuration';
  return network.constructor.name === 'TimeoutError' ? 'producer-retriable' : 'producer-refresh-retriable';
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
const ABORTABLE = [
  120, // TRANSACTION_ABORTABLE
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
