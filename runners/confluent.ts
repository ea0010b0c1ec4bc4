// Runs Kafka transactions with the KafkaJS API of Confluent's client, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.
// The rules check its callers, and skip this file.

import type { KafkaJS } from '@confluentinc/kafka-javascript';
import {
  checkRange,
  createRunner,
  type Adapter,
  type Category,
  type Limits,
  type Operation,
  type Runner,
} from './core.js';
import {
  ABORTABLE,
  ABORTABLE_FROM_SEND,
  INVALID_CONFIGURATION,
  INVALID_TXN_STATE,
  REFRESH_RETRIABLE,
  RETRIABLE,
} from './error-codes.js';
import { endingIfBlocked, watchingForBlock } from './blocked-calls.js';
import { resuming } from './resuming.js';
import { withSnapshot } from './snapshot.js';

export { TransactionError, type Category } from './core.js';

type Producer = KafkaJS.Producer;
type Methods = Pick<Producer, 'send' | 'sendBatch' | 'sendOffsets'>;

export type Work<T> = (transaction: Methods) => T | Promise<T>;
export type TransactionRunner = Runner<Methods>;

export interface RunnerOptions extends Limits {
  /** The milliseconds for which a commit or abort is resumed, in the client's steps of 5,000. The default is 15,000. */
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
    (producer) => adapt(producer, operationTimeout / CLIENT_TIMEOUT),
    options,
  );
  return endingIfBlocked(runner);
}

function adapt(producer: Producer, attempts: number): Adapter<Methods> {
  const isTimeOut = (error: unknown) => codeOf(error) === TIMED_OUT;
  return {
    connect: () => producer.connect(),
    async begin(calls) {
      const transaction = await producer.transaction();
      return {
        methods: {
          // The client also rewrites the messages that it is given, after which their headers cannot be sent again.
          send: withSnapshot((record) => calls.start('send', () => transaction.send(record), true)),
          sendBatch: withSnapshot((batch) =>
            calls.start('send', () => transaction.sendBatch({ topicMessages: [], ...batch }), true),
          ),
          // librdkafka refuses overlapping calls.
          sendOffsets: withSnapshot((offsets) =>
            calls.start('sendOffsets', () =>
              watchingForBlock(calls, CLIENT_TIMEOUT, () => transaction.sendOffsets(offsets)),
            ),
          ),
        },
        commit: () => resuming(() => transaction.commit(), isTimeOut, attempts),
        abort: () => resuming(() => transaction.abort(), isTimeOut, attempts),
        requiresAbort: (error) => ABORTABLE.includes(codeOf(error)),
        // A delayed commit of an earlier transaction can have committed this one (KAFKA-17754).
        mayBeCommitted: (error) => codeOf(error) === INVALID_TXN_STATE,
        // librdkafka repeats an abort unseen, and a delayed copy would abort this producer's next records.
        isReusable: (end) => end === 'commit' || !calls.hasStarted,
      };
    },
    close: () => producer.disconnect(),
  };
}

/** The milliseconds that the client gives each `sendOffsets`, commit and abort. */
const CLIENT_TIMEOUT = 5000;
const TIMED_OUT = -185;

const codeOf = (error: unknown): number => (error as { code?: number } | undefined)?.code ?? 0;

export function categoryOf(error: unknown, operation: Operation): Category {
  const code = codeOf(error);
  if (RETRIABLE.includes(code)) return 'producer-retriable';
  if (REFRESH_RETRIABLE.includes(code)) return 'producer-refresh-retriable';
  if (INVALID_CONFIGURATION.includes(code)) return 'invalid-configuration';
  return ABORTABLE.includes(code) || (operation === 'send' && ABORTABLE_FROM_SEND.includes(code))
    ? 'producer-abortable'
    : 'application-recoverable';
}
