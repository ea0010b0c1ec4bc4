import { AsyncLocalStorage } from 'node:async_hooks';
import * as platformatic from '@platformatic/kafka';
import type { ConsumedRecord, RunContext } from '../back-end.ts';
import { RunStorage } from '../storage.ts';
import type { OperationEvent } from '../trace.ts';
import { errorOf } from './error-of.ts';
import { FakeCalls, type Call } from './fake-calls.ts';
import { recordedPlatformatic, type PlatformaticProducer } from './recorded-platformatic.ts';

/*
 * @platformatic/kafka 1.35.0: the package's own producer and transaction, without connections. What it asks
 *   of a broker is answered as the run's faults say; it retries nothing, since a fault is what arrives in the
 *   end.
 */

type Settings = Readonly<Record<string, unknown>>;
type Callback = (error: Error | null, value?: unknown) => void;
type Perform = (id: string, operation: (callback: Callback) => void, callback: Callback) => void;

/** How long an answer takes, in milliseconds of the virtual clock. */
const ANSWER = 1;
const NODE = 1;
const BROKERS = new Map([[NODE, { nodeId: NODE, host: 'kafka', port: 9092 }]]);

/** dist/clients/base/base.js */
interface Internals extends PlatformaticProducer {
  emit: (event: string, ...args: unknown[]) => void;
  [platformatic.kMetadata]: (options: { readonly topics?: readonly string[] }, callback: Callback) => void;
  [platformatic.kGetApi]: (name: string, callback: Callback) => void;
  [platformatic.kGetConnection]: (broker: unknown, callback: Callback) => void;
  [platformatic.kGetBootstrapConnection]: (callback: Callback) => void;
  [platformatic.kPerformWithRetry]: Perform;
  [platformatic.kPerformDeduplicated]: Perform;
}

const RealProducer = platformatic.Producer as unknown as new (settings: Settings) => Internals;

const current = new RunStorage<OperationEvent>();

/** Hundreds of names, which are not copied for each run. */
const EXPORTS = { ...platformatic };

/** Which call of the program's a request is for. */
class PlatformaticCalls extends FakeCalls {
  override during<T>(event: OperationEvent, act: () => T): T {
    return current.run(event, act);
  }

  /** Where every call can fail, so can one that asks nobody: a begin after the first one. */
  override end(event: OperationEvent, error: Error | undefined): Error | undefined {
    const call = this.callOf(event);
    if (!error && this.context.asksAlways && event.operation !== 'close' && call.ask()) call.strike();
    return super.end(event, error);
  }

  get current(): Call | undefined {
    const event = current.getStore();
    return event && this.callOf(event);
  }
}

/** What a request is answered with, from its arguments. */
const ANSWERS: Readonly<Record<string, (args: readonly unknown[]) => unknown>> = {
  FindCoordinator: ([, , keys]) => ({
    coordinators: (keys as readonly string[]).map((key) => ({ key, nodeId: NODE })),
  }),
  InitProducerId: () => ({ producerId: 1000n, producerEpoch: 0 }),
  Produce: ([, , , messages]) => ({
    responses: (messages as readonly { readonly topic: string }[]).map(({ topic }) => ({
      name: topic,
      partitionResponses: [{ index: 0, baseOffset: 0n }],
    })),
  }),
};

/**
 * Whether a request is an operation's own: the search for a coordinator has another one beside it, and sends
 * at the same time share what adds their partitions.
 */
const isOwn = (request: string, { event: { operation } }: Call): boolean =>
  operation === 'send' ? request === 'Produce' : request !== 'FindCoordinator';

function producerOf(context: RunContext, settings: Settings): object {
  const calls = new PlatformaticCalls(context, 'platformatic');
  const real = new RealProducer({ ...settings });
  const known = new Set<string>();
  const later = (milliseconds: number, act: () => void) => {
    const bound = AsyncLocalStorage.bind(act);
    context.clock.after(milliseconds, () => {
      if (!context.recorder.exit) bound();
    });
  };

  real[platformatic.kMetadata] = ({ topics = [] }, callback) => {
    const isKnown = topics.every((topic) => known.has(topic));
    for (const topic of topics) known.add(topic);
    const partitions = [{ leader: NODE, leaderEpoch: 0 }];
    later(isKnown ? 0 : ANSWER, () => {
      callback(null, {
        brokers: BROKERS,
        topics: new Map(topics.map((topic) => [topic, { partitions, partitionsCount: 1 }])),
      });
    });
  };
  real[platformatic.kGetConnection] = (_broker, callback) => {
    callback(null, {});
  };
  real[platformatic.kGetBootstrapConnection] = (callback) => {
    callback(null, {});
  };
  // Who shares a request with others goes on by itself.
  const deduplicated = real[platformatic.kPerformDeduplicated].bind(real);
  real[platformatic.kPerformDeduplicated] = (id, operation, callback) => {
    deduplicated(id, operation, AsyncLocalStorage.bind(callback));
  };
  real[platformatic.kPerformWithRetry] = (id, operation, callback) => {
    real.emit('client:performWithRetry', id);
    operation(callback);
  };
  real[platformatic.kGetApi] = (name, callback) => {
    const request = (...args: readonly unknown[]) => {
      const answer = args.at(-1) as Callback;
      const call = calls.current;
      const fault = call && isOwn(name, call) ? call.ask() : undefined;
      later(ANSWER, () => {
        if (fault) {
          call?.strike();
          answer(errorOf('platformatic', fault.variant));
        } else {
          answer(null, ANSWERS[name]?.(args));
        }
      });
    };
    callback(null, request);
  };
  return recordedPlatformatic(real, calls);
}

/** dist/protocol/records.d.ts, Message */
function messageOf({ recorder }: RunContext, groupId: string, record: ConsumedRecord): object {
  const { topic, partition, offset, key, value } = record;
  const coordinatorId = NODE;
  return {
    topic,
    partition,
    offset: BigInt(offset),
    key,
    value,
    headers: new Map(),
    timestamp: 0n,
    metadata: { consumer: { groupId, generationId: 0, memberId: 'member', coordinatorId } },
    commit: () => {
      recorder.sideEffect('consumer-commit', undefined);
      return Promise.resolve();
    },
  };
}

function consumerOf(context: RunContext, { groupId }: Settings) {
  const group = String(groupId);
  const done = () => Promise.resolve();
  return {
    groupId: group,
    coordinatorId: NODE,
    listCommittedOffsets: () => Promise.resolve(new Map(context.consumed.map(({ topic }) => [topic, [-1n]]))),
    consume: () => {
      const messages = context.consumed.map((record) => messageOf(context, group, record));
      const stream = {
        async *[Symbol.asyncIterator]() {
          for (const message of messages) {
            await new Promise<void>((resolve) => {
              context.clock.after(ANSWER, resolve);
            });
            yield message;
          }
        },
        on: () => stream,
        close: done,
      };
      return Promise.resolve(stream);
    },
    commit: () => {
      context.recorder.sideEffect('consumer-commit', undefined);
      return done();
    },
    joinGroup: done,
    leaveGroup: done,
    on: () => undefined,
    close: done,
  };
}

/** @platformatic/kafka with a broker that answers as the run's faults say. */
export function fakePlatformatic(context: RunContext): object {
  const producerClass = function (settings: Settings) {
    return producerOf(context, settings);
  };
  const consumerClass = function (settings: Settings) {
    return consumerOf(context, settings);
  };
  const own = { Producer: producerClass, Consumer: consumerClass };
  return new Proxy(EXPORTS, { get: (all, name): unknown => Reflect.get(name in own ? own : all, name) });
}
