// The real producer of kafkajs on two brokers in memory, which check leaders and sequence numbers.

import { createRequire } from 'node:module';
import type { Message, Producer } from 'kafkajs';

const require = createRequire(import.meta.url);
const createProducer = require('kafkajs/src/producer') as (options: object) => Producer;
const Cluster = require('kafkajs/src/cluster') as { prototype: { findLeaderForPartitions: unknown } };
const { createLogger } = require('kafkajs/src/loggers') as { createLogger: (options: object) => object };
const { createErrorFromCode } = require('kafkajs/src/protocol/error') as {
  createErrorFromCode: (code: number) => Error;
};
const produceRequest = require('kafkajs/src/protocol/requests/produce/v7/request') as (request: object) => {
  encode(): Promise<unknown>;
};

const NOT_LEADER = 6;
export const REQUEST_TIMED_OUT = 7;
export const CONCURRENT_TRANSACTIONS = 51;

interface Produce {
  readonly topicData: {
    topic: string;
    partitions: { partition: number; firstSequence: number; messages: Message[] }[];
  }[];
}

type Request = 'addPartitions' | 'produce';

export class KafkajsCluster {
  /** The leader of each partition, in every topic. */
  readonly leaders = [0, 1];
  /** Each committed record, as `topic partition value`. */
  readonly committed: string[] = [];
  producers = 0;
  /** Runs when a broker has handled a request. It can delay the response, or give an error code in its place. */
  respond: (request: Request, node: number) => Promise<unknown> | number | undefined = () => undefined;

  async #respond(request: Request, node: number): Promise<void> {
    const code = await this.respond(request, node);
    if (typeof code === 'number') throw createErrorFromCode(code);
  }

  producer(): Producer {
    this.producers += 1;
    let leaders = [...this.leaders];
    let open: string[] = [];
    const sequences = new Set<string>();
    const brokers = [0, 1].map((nodeId) => ({
      nodeId,
      initProducerId: () => ({ producerId: 1, producerEpoch: 0 }),
      addPartitionsToTxn: ({ topics }: { topics: { partitions: number[] }[] }) =>
        this.#respond('addPartitions', leaders[topics[0]?.partitions[0] ?? 0] ?? 0),
      endTxn: ({ transactionResult }: { transactionResult: boolean }) => {
        if (transactionResult) this.committed.push(...open);
        open = [];
      },
      produce: async (request: Produce) => {
        await produceRequest({ ...request, timeout: 1000 }).encode();
        for (const { topic, partitions } of request.topicData) {
          for (const { partition, firstSequence, messages } of partitions) {
            if (this.leaders[partition] !== nodeId) throw createErrorFromCode(NOT_LEADER);
            const batch = `${topic} ${partition} ${firstSequence}`;
            if (!sequences.has(batch))
              open.push(...messages.map(({ value }) => `${topic} ${partition} ${String(value)}`));
            sequences.add(batch);
          }
        }
        await this.#respond('produce', nodeId);
        return {
          topics: request.topicData.map(({ topic, partitions }) => ({
            topicName: topic,
            partitions: partitions.map(({ partition }) => ({ partition, errorCode: 0 })),
          })),
        };
      },
    }));
    const done = () => undefined;
    const cluster = {
      connect: done,
      disconnect: done,
      addMultipleTargetTopics: done,
      refreshMetadataIfNecessary: done,
      isConnected: () => true,
      refreshMetadata: () => (leaders = [...this.leaders]),
      findTopicPartitionMetadata: (topic: string) =>
        leaders.slice(0, topic === 'narrow' ? 1 : 2).map((leader, partitionId) => ({ partitionId, leader })),
      findLeaderForPartitions: Cluster.prototype.findLeaderForPartitions,
      findBroker: ({ nodeId }: { nodeId: string }) => brokers[Number(nodeId)],
      findControllerBroker: () => brokers[0],
      findGroupCoordinator: () => brokers[0],
    };
    let turn = 0;
    return createProducer({
      cluster,
      logger: createLogger({ level: 0, logCreator: () => done }),
      idempotent: true,
      transactionalId: 'orders-0',
      retry: { retries: 3, initialRetryTime: 1, maxRetryTime: 2 },
      // Like the default one, but with a fixed start, and keys are numbers.
      createPartitioner:
        () =>
        ({ message, partitionMetadata }: { message: Message; partitionMetadata: unknown[] }) =>
          message.partition ?? (Number(message.key ?? turn++) || 0) % partitionMetadata.length,
    });
  }
}
