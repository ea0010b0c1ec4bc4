// Runs Kafka transactions with @platformatic/kafka, one at a time, and replaces the producer after every Kafka failure.
// Printed by `kafka-transactions runner` 0.0.0-source. It is yours to keep and to change.
// The rules check its callers, and skip this file.

import type { Consumer, Message, Producer, ProduceResult, SendOptions } from '@platformatic/kafka';
import {
  createRunner,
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
import { resuming } from './resuming.js';
import { withSnapshot } from './snapshot.js';

export { TransactionError, type Category } from './core.js';

interface Methods<K, V, HK, HV> {
  send(options: SendOptions<K, V, HK, HV>): Promise<ProduceResult>;
  addConsumer<A, B, C, D>(consumer: Consumer<A, B, C, D>): Promise<void>;
  addOffset<A, B, C, D>(message: Message<A, B, C, D>): Promise<void>;
}

export type Work<T, K, V, HK, HV> = (transaction: Methods<K, V, HK, HV>) => T | Promise<T>;
export type TransactionRunner<K, V, HK, HV> = Runner<Methods<K, V, HK, HV>>;
export type RunnerOptions = Limits;

/** `createProducer` must return a new, unconnected producer on each call, always with the same transactional id. */
export function createTransactionRunner<K, V, HK, HV>(
  createProducer: () => Producer<K, V, HK, HV>,
  options: RunnerOptions = {},
): TransactionRunner<K, V, HK, HV> {
  return createRunner(createProducer, adapt, options);
}

function adapt<K, V, HK, HV>(producer: Producer<K, V, HK, HV>): Adapter<Methods<K, V, HK, HV>> {
  /** How often the transaction's commit or abort was sent, by an event that the client does not declare. */
  let endRequests = 0;
  (producer as Partial<typeof producer>).on?.('client:performWithRetry', (request: string) => {
    if (request === 'endTransaction') endRequests += 1;
  });
  const isSafe = survivesLostCoordinator(producer);

  return {
    async isUsable() {
      try {
        return (
          isSafe ||
          hasBroker(await producer.metadata({ topics: [], forceUpdate: true }), producer.coordinatorId)
        );
      } catch {
        return false;
      }
    },
    async begin(calls) {
      endRequests = 0;
      const transaction = await producer.beginTransaction();
      const isLost = (error: unknown) => find(error, 'code', 'PLT_KFK_NETWORK');
      return {
        // Overlapping calls lose offsets, and before 2.4.0 records.
        methods: {
          send: withSnapshot((options) => calls.start('send', () => transaction.send(options))),
          addConsumer: (consumer) => calls.start('sendOffsets', () => transaction.addConsumer(consumer)),
          addOffset: withSnapshot((message) =>
            calls.start('sendOffsets', () => transaction.addOffset(message)),
          ),
        },
        // The broker refuses to end a transaction that it has not heard of.
        commit: () =>
          calls.hasStarted ? resuming(() => transaction.commit(), isLost) : transaction.cancel(),
        abort: () => (calls.hasStarted ? transaction.abort() : transaction.cancel()),
        requiresAbort: (error) => hasCode(error, ABORTABLE),
        // A delayed copy would end this producer's next transaction (KAFKA-17754). If no request was seen, there may be one.
        isReusable: () => !calls.hasStarted || endRequests === 1,
      };
    },
    close: () => producer.close(),
  };
}

const hasBroker = ({ brokers }: { brokers: Map<number, unknown> }, id: number | undefined): boolean =>
  id !== undefined && brokers.has(id);

/** Before 2.4.0 the client can throw an uncaught TypeError when it connects to a coordinator that has left the cluster. This tries it safely. */
function survivesLostCoordinator(producer: object): boolean {
  // Early releases have no `connections`.
  const { connections } = producer as { connections: { get(broker: unknown, callback: () => void): void } };
  try {
    connections.get(undefined, () => undefined);
    return true;
  } catch {
    return false;
  }
}

/** Searches an error and those nested in it. */
const find = (error: unknown, field: string, value: unknown): Error | null | undefined =>
  (error as { findBy?: (field: string, value: unknown) => Error | null } | undefined)?.findBy?.(field, value);

const hasCode = (error: unknown, codes: number[]): boolean =>
  codes.some((code) => find(error, 'apiCode', code));

export function categoryOf(error: unknown, operation: Operation): Category {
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
