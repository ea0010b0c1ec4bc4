// Runs Kafka transactions with kafkajs, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.
// The rules check its callers, and skip this file.

import type { Logger, Message, Producer, RecordMetadata, TopicMessages, Transaction } from 'kafkajs';
import {
  createRunner,
  errorOf,
  type Adapter,
  type Category,
  type Limits,
  type Operation,
  type Runner,
} from './core.js';
import { INVALID_CONFIGURATION, INVALID_TXN_STATE, REFRESH_RETRIABLE, RETRIABLE } from './error-codes.js';
import { withSnapshot } from './snapshot.js';

export { TransactionError, type Category } from './core.js';

type Methods = Pick<Transaction, 'send' | 'sendBatch' | 'sendOffsets'>;

export type Work<T> = (transaction: Methods) => T | Promise<T>;
export type TransactionRunner = Runner<Methods>;

export interface RunnerOptions extends Limits {
  /** Only for a mock producer that has no `on`: with `false`, the retries of kafkajs can lose or double records. */
  verifySends?: boolean | undefined;
}

/** `createProducer` must return a new, unconnected producer on each call, always with the same transactional id. */
export function createTransactionRunner(
  createProducer: () => Producer,
  options: RunnerOptions = {},
): TransactionRunner {
  return createRunner(createProducer, (producer) => adapt(producer, options.verifySends ?? true), options);
}

function adapt(producer: Producer, verifySends: boolean): Adapter<Methods> {
  const log = watchLog(producer);
  let isReusable = true;

  async function verified(send: (watch: Watch) => Promise<RecordMetadata[]>): Promise<RecordMetadata[]> {
    if (!verifySends) return send((record) => record);
    const { failures } = log;
    const { watch, judge } = watchMessages(log);
    const results = await send(watch);
    const verdict = judge(Array.isArray(results) ? results.filter(Boolean) : []);
    if (verdict === 'once' || log.isMock) return results;
    if (log.failures > failures)
      throw new UnverifiedSendError('kafkajs has retried the send, which may have lost or doubled records');
    if (!log.isSeen)
      throw new UnverifiedSendError(
        'The send cannot be verified: a wrapper must pass on the logger() of kafkajs, and a mock needs verifySends: false',
      );
    if (verdict === 'missing')
      throw new UnverifiedSendError('A record was not acknowledged: its topic may lack its partition');
    // A wrapper hides the messages, so no retry can be accepted. One is common soon after a commit, but not on a new producer.
    isReusable = false;
    return results;
  }

  return {
    connect: () => producer.connect(),
    async begin(calls) {
      const transaction = await producer.transaction();
      return {
        // Overlapping sends can take each other's sequence numbers.
        methods: {
          send: withSnapshot((record) =>
            calls.start('send', () => verified((watch) => transaction.send(watch(record)))),
          ),
          sendBatch: withSnapshot((batch) =>
            calls.start('send', () =>
              verified((watch) =>
                transaction.sendBatch({ ...batch, topicMessages: byTopic(batch.topicMessages).map(watch) }),
              ),
            ),
          ),
          sendOffsets: withSnapshot((offsets) =>
            calls.start('sendOffsets', () => transaction.sendOffsets(offsets)),
          ),
        },
        // kafkajs can neither repeat nor abort a failed commit.
        commit: () => transaction.commit(),
        abort: () => transaction.abort(),
        isReusable: () => isReusable,
      };
    },
    async close() {
      // The remaining requests of a failed send can connect again, which would keep the process alive.
      await errorOf(() =>
        producer.on('producer.network.request', () => void errorOf(() => producer.disconnect())),
      );
      await producer.disconnect();
    },
  };
}

type Watch = <R extends TopicMessages>(record: R) => R;
type Groups = Record<string, [Message, ...Message[]]>;

class UnverifiedSendError extends Error {}

/**
 * kafkajs skips a partition that its metadata lacks. Each retry partitions the messages anew, skips a partition that has moved to a broker
 * which has answered, and writes again to a broker that is only slow. No public API shows this, and the retries are needed after most commits.
 * So `watch` relies on how kafkajs reads messages: it groups them by partition with `reduce`, and reads `headers` when it writes a request.
 */
function watchMessages(log: ReturnType<typeof watchLog>) {
  const batches: { topic: string; partition: number; writes: number }[] = [];
  /** `seen`: how many messages kafkajs has grouped, unless a wrapper hides them. */
  const sent: (TopicMessages & { seen?: number })[] = [];
  let isJudged = false;

  function countWrites(topic: string, groups: Groups): Groups {
    for (const [partition, messages] of Object.entries(groups)) {
      const batch = { topic, partition: Number(partition), writes: 0 };
      const [first] = messages;
      const get = () => {
        if (isJudged) throw new Error('A request of an earlier attempt would write its records again');
        batch.writes += 1;
        return first.headers;
      };
      messages[0] = Object.defineProperty({ ...first }, 'headers', { get, enumerable: true });
      batches.push(batch);
    }
    return groups;
  }

  const watch: Watch = (record) => {
    const entry: (typeof sent)[number] = { topic: record.topic, messages: [...record.messages] };
    const grouped = new Map<Message[], { groups: Groups; failures: number }>();
    function reduce(this: Message[], ...args: [never, never]): unknown {
      const group = () => Array.prototype.reduce.apply(this, args) as Groups;
      if (!String(args[0]).includes('partitionMetadata')) return group();
      log.isMock = false;
      const last = grouped.get(this);
      if (!last) entry.seen = (entry.seen ?? 0) + this.length;
      // A retry keeps the partitions. Without a failure in between, a wrapper is sending the array again.
      const isRetry = last && (!log.isSeen || log.failures > last.failures);
      const groups = isRetry ? last.groups : countWrites(record.topic, group());
      grouped.set(this, { groups, failures: log.failures });
      return groups;
    }
    // A wrapper's copies from `map`, `filter`, `slice` or `concat` are of this class too. A mock gets a plain array.
    class Watched extends Array<Message> {}
    const messages = (log.isMock ? Array : Watched).from(record.messages);
    Object.defineProperty(log.isMock ? messages : Watched.prototype, 'reduce', { value: reduce });
    sent.push(entry);
    return { ...record, messages };
  };

  function judge(results: RecordMetadata[]): 'once' | 'once unless retried' | 'missing' {
    isJudged = true;
    // A wrapper may extend the names of topics, or rename the only one.
    const topics = sent.map(({ topic }) => topic).sort((a, b) => b.length - a.length);
    const topicOf = (name = '') => topics.find((topic) => topics.length === 1 || name.includes(topic));
    const hasResult = (topic: string, wanted?: number | string) =>
      results.some(
        ({ topicName, partition }) =>
          partition === Number(wanted ?? partition) && topicOf(topicName) === topic,
      );

    if (batches.some(({ writes }) => writes === 0)) return 'missing';
    const hidden = sent.filter(({ messages, seen = 0 }) => seen < messages.length);
    for (const { topic, messages, seen } of hidden)
      if (seen !== 0 && !messages.every(({ partition }) => hasResult(topic, partition))) return 'missing';

    // A lone batch is repeated with its sequence number, so the broker stores it once.
    const isOnce = ({ topic, partition, writes }: (typeof batches)[number]) =>
      (writes === 1 || batches.length === 1) && hasResult(topic, partition);
    const isComplete = hidden.length === 0 && results.length === batches.length;
    return isComplete && batches.every(isOnce) ? 'once' : 'once unless retried';
  }

  return { watch, judge };
}

/** Counts the failed attempts of a producer, each of which kafkajs logs, whatever its log level. */
function watchLog(producer: Producer) {
  const { on } = producer as Partial<Producer>;
  // A producer that takes listeners but does not report its connection is a mock.
  const log = { isSeen: false, isMock: on !== undefined, failures: 0 };
  if (on) producer.on('producer.connect', () => void (log.isMock = false));
  const logger: Partial<Logger> | undefined = (producer as Partial<Producer>).logger?.();
  for (const level of ['debug', 'error'] as const) {
    const write = logger?.[level]?.bind(logger);
    Reflect.set(logger ?? {}, level, (message: string, extra?: object) => {
      // Only the logger that kafkajs itself uses hears of the producer's epoch.
      if ('producerEpoch' in Object(extra)) Object.assign(log, { isSeen: true, isMock: false });
      if ('retryCount' in Object(extra)) log.failures += 1;
      write?.(message, extra);
    });
  }
  return log;
}

/** kafkajs would merge the entries of a topic itself, into an array that is not watched. */
function byTopic(entries: TopicMessages[] = []): TopicMessages[] {
  const merged = new Map<string, Message[]>();
  for (const { topic, messages } of entries) merged.set(topic, [...(merged.get(topic) ?? []), ...messages]);
  return Array.from(merged, ([topic, messages]) => ({ topic, messages }));
}

export function categoryOf(error: unknown, operation: Operation): Category {
  const { cause, originalError } = Object(error) as { cause?: unknown; originalError?: unknown };
  // The retrier of kafkajs wraps the real error, in version 1 as `originalError`.
  if (cause ?? originalError) return categoryOf(cause ?? originalError, operation);
  if (error instanceof UnverifiedSendError) return 'producer-abortable';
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
