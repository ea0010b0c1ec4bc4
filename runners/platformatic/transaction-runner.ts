// Runs Kafka transactions with @platformatic/kafka, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner`. It is yours to keep and to change.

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

type Operation = 'begin' | 'send' | 'sendOffsets' | 'commit';

/** A Kafka failure. `cause` is the client's error. */
export class TransactionError extends Error {
  override readonly name = 'TransactionError';
  declare readonly cause: unknown;
  readonly operation: Operation;
  /** `aborted`: nothing is committed. `in-doubt`: everything or nothing is, so running the work again may duplicate it. */
  readonly outcome: 'aborted' | 'in-doubt';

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

  function enqueue<T>(task: () => Promise<T>): Promise<T> {
    const result = queue.then(task);
    queue = result.catch(() => undefined);
    return result;
  }

  /** The next producer ends whatever transaction this one leaves open, so a failure to close loses nothing. */
  async function discardProducer(): Promise<void> {
    const producer = current;
    current = undefined;
    await producer?.close().catch(() => undefined);
  }

  async function begin(): Promise<Transaction<K, V, HK, HV>> {
    const producer = current ?? createProducer();
    if (producer !== current && producer === previous)
      throw new Error('createProducer must return a new producer');
    current = previous = producer;
    try {
      return await producer.beginTransaction();
    } catch (cause) {
      await discardProducer();
      throw new TransactionError('begin', cause, 'aborted');
    }
  }

  async function transact<T>(work: Work<T, K, V, HK, HV>): Promise<T> {
    const transaction = await begin();
    const calls: Promise<unknown>[] = [];
    let failure: TransactionError | undefined;
    let isOpen = true;

    /** Remembers a failure, whether or not `work` catches it. */
    async function attempt<R>(operation: Operation, call: () => Promise<R>): Promise<R> {
      try {
        if (!isOpen) throw new Error('The transaction was used after its work had ended');
        const promise = call();
        calls.push(promise);
        return await promise;
      } catch (cause) {
        failure ??= new TransactionError(operation, cause, 'aborted');
        throw cause;
      }
    }

    let result: T;
    try {
      try {
        result = await work({
          send: (options) => attempt('send', () => transaction.send(options)),
          addConsumer: (consumer) => attempt('sendOffsets', () => transaction.addConsumer(consumer)),
          addOffset: (message) => attempt('sendOffsets', () => transaction.addOffset(message)),
        });
      } finally {
        // A call that is still under way must not reach the next transaction.
        isOpen = false;
        await Promise.allSettled(calls);
      }
      if (failure) throw failure;
    } catch (error) {
      const isAborted = await succeeds(calls.length > 0 ? transaction.abort() : transaction.cancel());
      // After a failed send, the client's sequence numbers are wrong, and the broker would drop or refuse the next records.
      if (failure || !isAborted) await discardProducer();
      throw failure ?? error;
    }

    try {
      // The broker refuses to end a transaction that it has not heard of.
      await (calls.length > 0 ? resuming(() => transaction.commit()) : transaction.cancel());
    } catch (cause) {
      const hasFailed = hasCode(cause, [TRANSACTION_ABORTABLE]);
      if (hasFailed) await succeeds(transaction.abort());
      await discardProducer();
      throw new TransactionError('commit', cause, hasFailed ? 'aborted' : 'in-doubt');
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

const succeeds = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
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

// Error codes of Kafka's protocol.
const RETRIABLE = [2, 7, 14, 19, 20, 51, 75, 88, 89];
const REFRESH_RETRIABLE = [3, 5, 6, 9, 13, 15, 16, 56, 74, 100];
const INVALID_CONFIGURATION = [17, 18, 21, 29, 30, 31, 33, 34, 35, 43, 53, 58, 87];
const TRANSACTION_ABORTABLE = 120;

/** Searches an error and those nested in it. */
const find = (error: unknown, field: string, value: unknown): Error | null | undefined =>
  (error as { findBy?: (field: string, value: unknown) => Error | null } | undefined)?.findBy?.(field, value);

const hasCode = (error: unknown, codes: number[]): boolean =>
  codes.some((code) => find(error, 'apiCode', code));

function categoryOf(error: unknown, operation: Operation): Category {
  // 48 is INVALID_TXN_STATE.
  if (hasCode(error, [TRANSACTION_ABORTABLE]) || (operation === 'send' && hasCode(error, [48])))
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
