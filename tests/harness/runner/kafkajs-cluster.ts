// The real producer of kafkajs on three brokers in memory, which check leaders, epochs and sequence numbers.

import { createRequire } from 'node:module';
import type { Message, Producer, TopicOffsets } from 'kafkajs';

const require = createRequire(import.meta.url);
const createProducer = require('kafkajs/src/producer') as (options: object) => Producer;
const Cluster = require('kafkajs/src/cluster') as { prototype: { findLeaderForPartitions: unknown } };
const { createLogger } = require('kafkajs/src/loggers') as { createLogger: (options: object) => object };
const { createErrorFromCode } = require('kafkajs/src/protocol/error') as {
  createErrorFromCode: (code: number) => Error;
};
const { KafkaJSConnectionClosedError } = require('kafkajs/src/errors') as {
  KafkaJSConnectionClosedError: new (message: string, address: { port: number }) => Error;
};
const produceRequest = require('kafkajs/src/protocol/requests/produce/v7/request') as (request: object) => {
  encode(): Promise<unknown>;
};

const LEADER_NOT_AVAILABLE = 5;
const NOT_LEADER = 6;
export const REQUEST_TIMED_OUT = 7;
export const MESSAGE_TOO_LARGE = 10;
/** The client gets a closed connection in place of this code. */
export const NETWORK_EXCEPTION = 13;
const OUT_OF_ORDER_SEQUENCE = 45;
const INVALID_PRODUCER_EPOCH = 47;
const INVALID_TXN_STATE = 48;
export const CONCURRENT_TRANSACTIONS = 51;

interface Batch {
  readonly partition: number;
  readonly firstSequence: number;
  readonly messages: Message[];
}

type Request = 'init' | 'addPartitions' | 'produce' | 'offsets' | 'end';

/** It can cause a delay, or give an error code in place of the response. */
type Hook = (request: Request, node: number) => Promise<unknown> | number | undefined;

/** Picks one of `count` partitions. `turn` counts the producer's messages. */
export type Partitioner = (message: Message, count: number, turn: number) => number;

/** Like the default one, but with a fixed start, and a key is its own hash, or 0 if it is no number. */
export const byKey: Partitioner = ({ partition, key }, count, turn) =>
  partition ?? (Number(key ?? turn) || 0) % count;

export class KafkajsCluster {
  /** The leader of each partition, or -1. A topic with `narrow` in its name has only the first partition. */
  leaders = [0, 1];
  /** Each committed record, as `topic partition value`, and each offset in the same form. */
  readonly committed: string[] = [];
  producers = 0;
  /** Runs before the client writes a Produce request, as when it has to connect first. */
  prepare: Hook = () => undefined;
  /** Runs before a broker handles a request. */
  receive: Hook = () => undefined;
  /** Runs when a broker has handled a request. */
  respond: Hook = () => undefined;

  #epoch = 0;
  #open: string[] = [];
  readonly #added = new Set<string>();
  /** The sequence numbers of each partition's batches, the newest first. */
  readonly #sequences = new Map<string, { start: number; end: number }[]>();

  get epoch(): number {
    return this.#epoch;
  }

  /** What the start of another producer does. Returns the new epoch. */
  fence(): number {
    this.#end(false);
    this.#sequences.clear();
    return ++this.#epoch;
  }

  #end(isCommit: boolean): void {
    if (isCommit) this.committed.push(...this.#open);
    this.#open = [];
    this.#added.clear();
  }

  /**
   * Returns an error code, or 0. Like Kafka, it acknowledges a copy of one of the last five batches without
   * storing it.
   */
  #append(node: number, topic: string, { partition, firstSequence: start, messages }: Batch): number {
    const [name, end] = [`${topic} ${partition}`, start + messages.length];
    const earlier = this.#sequences.get(name) ?? [];
    if (this.leaders[partition] !== node) return NOT_LEADER;
    if (!this.#added.has(name)) return INVALID_TXN_STATE;
    if (earlier.slice(0, 5).some((one) => one.start === start && one.end === end)) return 0;
    if (start !== (earlier[0]?.end ?? 0)) return OUT_OF_ORDER_SEQUENCE;
    this.#sequences.set(name, [{ start, end }, ...earlier]);
    this.#open.push(...messages.map(({ value }) => `${name} ${String(value)}`));
    return 0;
  }

  async #pass(hook: Hook, request: Request, node: number): Promise<void> {
    const code = await hook(request, node);
    if (code === NETWORK_EXCEPTION) throw new KafkaJSConnectionClosedError('Closed', { port: node });
    if (typeof code === 'number') throw createErrorFromCode(code);
  }

  async #exchange<T>(request: Request, node: number, body: object, handle: () => T): Promise<T> {
    await this.#pass(this.receive, request, node);
    if ('producerEpoch' in body && body.producerEpoch !== this.#epoch) {
      throw createErrorFromCode(INVALID_PRODUCER_EPOCH);
    }
    const response = handle();
    await this.#pass(this.respond, request, node);
    return response;
  }

  #broker(nodeId: number): object {
    return {
      nodeId,
      initProducerId: (body: { transactionalId?: string }) =>
        this.#exchange('init', nodeId, body, () => ({
          producerId: 1,
          producerEpoch: body.transactionalId ? this.fence() : 0,
        })),
      // The hooks get the leader for whose partitions the request is made.
      addPartitionsToTxn: (body: { topics: { topic: string; partitions: number[] }[] }) =>
        this.#exchange('addPartitions', this.leaders[body.topics[0]?.partitions[0] ?? 0] ?? 0, body, () => {
          for (const { topic, partitions } of body.topics) {
            for (const partition of partitions) this.#added.add(`${topic} ${partition}`);
          }
        }),
      addOffsetsToTxn: () => undefined,
      txnOffsetCommit: (body: { topics: TopicOffsets[] }) =>
        this.#exchange('offsets', nodeId, body, () => {
          for (const { topic, partitions } of body.topics) {
            this.#open.push(...partitions.map(({ partition, offset }) => `${topic} ${partition} ${offset}`));
          }
        }),
      endTxn: (body: { transactionResult: boolean }) =>
        this.#exchange('end', nodeId, body, () => {
          this.#end(body.transactionResult);
        }),
      produce: async (body: { topicData: { topic: string; partitions: Batch[] }[] }) => {
        await this.#pass(this.prepare, 'produce', nodeId);
        await produceRequest({ ...body, timeout: 1000 }).encode();
        return this.#exchange('produce', nodeId, body, () => {
          const topics = body.topicData.map(({ topic, partitions }) => ({
            topicName: topic,
            partitions: partitions.map((batch) => ({
              partition: batch.partition,
              errorCode: this.#append(nodeId, topic, batch),
            })),
          }));
          const refused = topics.flatMap(({ partitions }) => partitions).find(({ errorCode }) => errorCode);
          if (refused) throw createErrorFromCode(refused.errorCode);
          return { topics };
        });
      },
    };
  }

  producer(partitioner = byKey): Producer {
    this.producers += 1;
    let leaders = [...this.leaders];
    const brokers = [0, 1, 2].map((node) => this.#broker(node));
    const done = () => undefined;
    const cluster = {
      // No jitter, so that a run can be repeated.
      retry: { retries: 3, initialRetryTime: 1, maxRetryTime: 2, factor: 0 },
      connect: done,
      disconnect: done,
      addMultipleTargetTopics: done,
      refreshMetadataIfNecessary: done,
      markOffsetAsCommitted: done,
      isConnected: () => true,
      refreshMetadata: () => (leaders = [...this.leaders]),
      removeBroker: ({ port }: { port: number }) => port >= 0 && (brokers[port] = this.#broker(port)),
      findTopicPartitionMetadata: (topic: string) =>
        leaders
          .slice(0, topic.includes('narrow') ? 1 : undefined)
          .map((leader, partitionId) => ({ partitionId, leader })),
      findLeaderForPartitions: Cluster.prototype.findLeaderForPartitions,
      findBroker: ({ nodeId }: { nodeId: string }) =>
        brokers[Number(nodeId)] ?? Promise.reject(createErrorFromCode(LEADER_NOT_AVAILABLE)),
      findControllerBroker: () => brokers[0],
      findGroupCoordinator: () => brokers[0],
    };
    let turn = 0;
    return createProducer({
      cluster,
      logger: createLogger({ level: 0, logCreator: () => done }),
      idempotent: true,
      transactionalId: 'orders-0',
      retry: cluster.retry,
      createPartitioner:
        () =>
        ({ message, partitionMetadata }: { message: Message; partitionMetadata: unknown[] }) =>
          partitioner(message, partitionMetadata.length, turn++),
    });
  }
}
