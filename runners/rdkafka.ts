// Runs Kafka transactions with the node-rdkafka API, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.
// The rules check its callers, and skip this file.

import { promisify } from 'node:util';
import type { KafkaConsumer, LibrdKafkaError, Producer, TopicPartitionOffset } from 'node-rdkafka';
import {
  checkRange,
  createRunner,
  errorOf,
  type Adapter,
  type Category,
  type Limits,
  type Operation,
  type Runner,
} from './core.js';
import {
  ABORTABLE,
  INVALID_CONFIGURATION,
  INVALID_TXN_STATE,
  REFRESH_RETRIABLE,
  RETRIABLE,
} from './error-codes.js';
import { endingIfBlocked, watchingForBlock } from './blocked-calls.js';
import { resuming } from './resuming.js';
import { withSnapshot } from './snapshot.js';

export { TransactionError, type Category } from './core.js';

export interface Transaction {
  /** Queues a record. If the broker refuses it, the commit fails. */
  produce(...record: Parameters<Producer['produce']>): void;
  sendOffsets(offsets: TopicPartitionOffset[], consumer: KafkaConsumer): Promise<void>;
}

export type Work<T> = (transaction: Transaction) => T | Promise<T>;
export type TransactionRunner = Runner<Transaction>;

export interface RunnerOptions extends Limits {
  /** The milliseconds that each init, sendOffsets, commit and abort may take, over three attempts. The default is 15,000. */
  operationTimeout?: number | undefined;
}

/** `createProducer` must return a new, unconnected producer on each call, always with the same transactional id. */
export function createTransactionRunner(
  createProducer: () => Producer,
  options: RunnerOptions = {},
): TransactionRunner {
  const { operationTimeout = 15_000 } = options;
  checkRange('operationTimeout', operationTimeout);
  const runner = createRunner(
    createProducer,
    (producer) => adapt(producer, Math.ceil(operationTimeout / 3)),
    options,
  );
  return endingIfBlocked(runner);
}

function adapt(producer: Producer, timeout: number): Adapter<Transaction> {
  const isResumable = (error: unknown) => (error as LibrdKafkaError).isRetriable;
  /** Gives a call its time-out, and repeats it while librdkafka says that it can be resumed. */
  const timed = (call: (timeout: number, callback: (error: LibrdKafkaError) => void) => void) =>
    resuming(() => promisify(call)(timeout), isResumable);

  return {
    async connect() {
      await promisify(producer.connect.bind(producer))({});
      await timed(producer.initTransactions.bind(producer));
    },
    async begin(calls) {
      await promisify(producer.beginTransaction.bind(producer))();
      return {
        methods: {
          produce(topic, partition, value, key, timestamp, opaque, headers) {
            try {
              calls.admit();
              producer.produce(topic, partition, value, key, timestamp, opaque, headers);
            } catch (cause) {
              calls.fail('send', cause);
              throw cause;
            }
          },
          // librdkafka refuses overlapping calls.
          sendOffsets: withSnapshot((offsets, consumer) =>
            calls.start('sendOffsets', async () => {
              const send = promisify((callback: (error: LibrdKafkaError) => void) => {
                producer.sendOffsetsToTransaction(offsets, consumer, timeout, callback);
              });
              await resuming(() => watchingForBlock(calls, timeout, send), isResumable);
            }),
          ),
        },
        commit: () => timed(producer.commitTransaction.bind(producer)),
        async abort() {
          // The broker refuses an abort that overtakes the first record.
          if (!calls.failure) await errorOf(() => promisify(producer.flush.bind(producer))(timeout));
          await timed(producer.abortTransaction.bind(producer));
        },
        requiresAbort: (error) => (error as LibrdKafkaError).isTxnRequiresAbort,
        // A delayed commit of an earlier transaction can have committed this one (KAFKA-17754).
        mayBeCommitted: (error) => (error as LibrdKafkaError).code === INVALID_TXN_STATE,
        // librdkafka repeats an abort unseen, and a delayed copy would abort this producer's next records.
        isReusable: (end) => end === 'commit' || !calls.hasStarted,
      };
    },
    close: () => promisify(producer.disconnect.bind(producer))(),
  };
}

/** By the code: librdkafka also asks for an abort after errors that no new transaction cures, such as a record that is too large. */
export function categoryOf(error: unknown, operation: Operation): Category {
  const { code = 0, isTxnRequiresAbort, isFatal } = Object(error) as Partial<LibrdKafkaError>;
  if (INVALID_CONFIGURATION.includes(code)) return 'invalid-configuration';
  if (isFatal) return 'application-recoverable';
  if (
    ABORTABLE.includes(code) ||
    (code === INVALID_TXN_STATE && (operation === 'send' || isTxnRequiresAbort))
  )
    return 'producer-abortable';
  if (RETRIABLE.includes(code)) return 'producer-retriable';
  return REFRESH_RETRIABLE.includes(code) ? 'producer-refresh-retriable' : 'application-recoverable';
}
