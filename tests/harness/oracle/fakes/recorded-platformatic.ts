import { fingerprintOf, fingerprintsOf } from '../fingerprint.ts';
import type { OperationEvent, OperationStart } from '../trace.ts';
import type { Place, ProducerCalls } from './producer-calls.ts';

type Callback = (error?: Error | null, value?: unknown) => void;
type Method = (...args: unknown[]) => unknown;

/** A handle of @platformatic/kafka: dist/clients/producer/transaction.js. */
export interface PlatformaticTransaction {
  readonly id: string;
  readonly completed: boolean;
  send: Method;
  addPartitions: Method;
  addConsumer: Method;
  addOffset: Method;
  commit: Method;
  abort: Method;
  cancel: Method;
}

/** A producer of @platformatic/kafka: dist/clients/producer/producer.js. */
export interface PlatformaticProducer {
  readonly transaction: PlatformaticTransaction | undefined;
  beginTransaction: Method;
  initIdempotentProducer: Method;
  send: Method;
  close: Method;
}

const groupOf = (consumer: unknown): string =>
  fingerprintOf((consumer as { groupId?: unknown } | undefined)?.groupId);

function positionOf(message: unknown): string {
  const { topic, partition, offset } = (message ?? {}) as Record<string, unknown>;
  return fingerprintOf(topic, partition, offset);
}

/** The records of an operation, from its first argument. */
const RECORDS = {
  send: (request: unknown) => fingerprintsOf(request),
  addConsumer: (consumer: unknown) => [groupOf(consumer)],
  addOffset: (message: unknown) => [positionOf(message)],
  commit: () => [],
  abort: () => [],
} as const;

const OPERATIONS = {
  send: 'send',
  addConsumer: 'sendOffsets',
  addOffset: 'sendOffsets',
  commit: 'commit',
  abort: 'abort',
} as const;

type Begun = PlatformaticTransaction | undefined;

/** Has the calls of a producer recorded: the program gets this in its place. */
export function recordedPlatformatic(real: PlatformaticProducer, calls: ProducerCalls): object {
  const handles = new WeakMap<PlatformaticTransaction, object>();

  /** A call whose outcome goes to the callback that comes last, or to a promise. */
  function perform(
    operation: OperationStart['operation'],
    place: Place,
    records: readonly string[],
    args: readonly unknown[],
    act: Method,
    given: (value: unknown, event: OperationEvent) => unknown = (value) => value,
  ): unknown {
    const last = args.at(-1);
    const callback = typeof last === 'function' ? (last as Callback) : undefined;
    const event = calls.begin(operation, records, place);
    if (!event) return callback ? undefined : new Promise(() => undefined);
    const start = (take: Callback): void => {
      const others = callback ? args.slice(0, -1) : [...args];
      // Options that are left out stand before the callback.
      while (others.length < act.length - 1) others.push(undefined);
      const settle: Callback = (error, value) => {
        const shown = calls.end(event, error ?? undefined);
        if (shown) take(shown, value);
        else take(null, given(value, event));
      };
      try {
        calls.during(event, () => act(...others, settle));
      } catch (error) {
        throw calls.end(event, error as Error) ?? error;
      }
    };
    if (callback) {
      start(callback);
      return undefined;
    }
    return new Promise((resolve, reject) => {
      start((error, value) => {
        if (error) reject(error);
        else resolve(value);
      });
    });
  }

  function handleOf(transaction: PlatformaticTransaction, place: number | undefined): object {
    const method = (name: keyof typeof OPERATIONS) => {
      const act = transaction[name].bind(transaction);
      return (...args: unknown[]) => perform(OPERATIONS[name], place, RECORDS[name](args[0]), args, act);
    };
    const handle = {
      id: transaction.id,
      get completed() {
        return transaction.completed;
      },
      send: method('send'),
      addConsumer: method('addConsumer'),
      addOffset: method('addOffset'),
      commit: method('commit'),
      abort: method('abort'),
      addPartitions: transaction.addPartitions.bind(transaction),
      cancel: (...args: unknown[]) => {
        calls.context.recorder.sideEffect('local-end', calls.producer);
        return transaction.cancel(...args);
      },
    };
    handles.set(transaction, handle);
    return handle;
  }

  const begin = real.beginTransaction.bind(real);
  const send = real.send.bind(real);
  const producer: object = {
    get transaction() {
      const { transaction } = real;
      return transaction && (handles.get(transaction) ?? handleOf(transaction, undefined));
    },
    // What it gets first are options, whatever it is.
    beginTransaction: (...args: unknown[]) =>
      perform(
        'begin',
        undefined,
        [],
        typeof args[0] === 'function' ? args.slice(1) : args,
        begin,
        (value, event) => {
          const transaction = value as Begun;
          return transaction && handleOf(transaction, event.transaction);
        },
      ),
    initIdempotentProducer: (...args: unknown[]) =>
      perform('init', undefined, [], args, real.initIdempotentProducer.bind(real)),
    send: (...args: unknown[]) => {
      if (real.transaction) calls.context.recorder.sideEffect('sent-outside', calls.producer);
      return perform('send', undefined, fingerprintsOf(args[0]), args, send);
    },
    close: (...args: unknown[]) => perform('close', undefined, [], args, real.close.bind(real)),
  };
  // What else a producer has and does is no operation of a transaction.
  return new Proxy(producer, {
    get: (target, name) => {
      if (Reflect.has(target, name)) return Reflect.get(target, name) as unknown;
      const value: unknown = Reflect.get(real, name, real);
      return typeof value === 'function' ? (value.bind(real) as unknown) : value;
    },
  });
}
