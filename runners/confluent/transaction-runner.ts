// Runs Kafka transactions with the KafkaJS API of Confluent's client, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner`. It is yours to keep and to change.

import type { KafkaJS } from '@confluentinc/kafka-javascript';

type Producer = KafkaJS.Producer;

export type Work<T> = (transaction: Pick<Producer, 'send' | 'sendBatch' | 'sendOffsets'>) => T | Promise<T>;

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

  function enqueue<T>(task: () => Promise<T>): Promise<T> {
    const result = queue.then(task);
    queue = result.catch(() => undefined);
    return result;
  }

  /** The next producer ends whatever transaction this one leaves open, so a failure to close loses nothing. */
  async function discardProducer(): Promise<void> {
    const producer = current;
    current = undefined;
    await producer?.disconnect().catch(() => undefined);
  }

  async function begin(): Promise<KafkaJS.Transaction> {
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
          send: (record) => attempt('send', () => transaction.send(record)),
          sendBatch: (batch) => attempt('send', () => transaction.sendBatch(batch)),
          sendOffsets: (offsets) => attempt('sendOffsets', () => transaction.sendOffsets(offsets)),
        });
      } finally {
        // A call that is still under way must not reach the next transaction.
        isOpen = false;
        await Promise.allSettled(calls);
      }
      if (failure) throw failure;
    } catch (error) {
      const isAborted = await succeeds(resuming(() => transaction.abort()));
      // The error of a send often hides its reason, which may be that the producer is fenced.
      if (failure || !isAborted) await discardProducer();
      throw failure ?? error;
    }

    try {
      await resuming(() => transaction.commit());
    } catch (cause) {
      const hasFailed = ABORTABLE.includes(codeOf(cause));
      if (hasFailed) await succeeds(resuming(() => transaction.abort()));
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

/** A commit or abort that has timed out is resumed by the same call. */
async function resuming(call: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await call();
      return;
    } catch (error) {
      if (codeOf(error) !== TIMED_OUT || attempt === 3) throw error;
    }
  }
}

// Error codes of Kafka's protocol; the negative ones are librdkafka's.
const RETRIABLE = [2, 7, 14, 19, 20, 51, 75, 88, 89, -185, -192];
const REFRESH_RETRIABLE = [3, 5, 6, 9, 13, 15, 16, 56, 74, 100, -181, -187, -188, -190, -193, -195];
const INVALID_CONFIGURATION = [17, 18, 21, 29, 30, 31, 33, 34, 35, 43, 53, 58, 87, -165, -169];
const ABORTABLE = [120, -149];
const ABORTABLE_FROM_SEND = [48, -151, -152];
const TIMED_OUT = -185;

const codeOf = (error: unknown): number => (error as { code?: number } | undefined)?.code ?? 0;

function categoryOf(error: unknown, operation: Operation): Category {
  const code = codeOf(error);
  if (RETRIABLE.includes(code)) return 'producer-retriable';
  if (REFRESH_RETRIABLE.includes(code)) return 'producer-refresh-retriable';
  if (INVALID_CONFIGURATION.includes(code)) return 'invalid-configuration';
  return ABORTABLE.includes(code) || (operation === 'send' && ABORTABLE_FROM_SEND.includes(code))
    ? 'producer-abortable'
    : 'application-recoverable';
}
