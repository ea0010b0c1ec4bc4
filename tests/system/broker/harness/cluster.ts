import { randomUUID } from 'node:crypto';
import { Connection, describeTransactionsV0 } from '@platformatic/kafka';
import kafkajs from 'kafkajs';
import { HOST } from './proxy.ts';
import { eventually, signal, waitUntil } from '../../../harness/wait.ts';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ConfigResourceTypes, ResourcePatternTypes } =
  kafkajs;

const RESOURCE_TYPES = {
  topic: AclResourceTypes.TOPIC,
  group: AclResourceTypes.GROUP,
  transactionalId: AclResourceTypes.TRANSACTIONAL_ID,
};

export type StoredRecord = kafkajs.KafkaMessage & { readonly partition: number };

/**
 * The tests' own access to the broker, past the proxy: set-up, faults, and the `read_committed` consumer that
 * judges.
 */
export class Cluster {
  private readonly kafka: kafkajs.Kafka;
  private readonly writer: kafkajs.Producer;

  readonly port: number;

  constructor(port: number) {
    this.port = port;
    this.kafka = new kafkajs.Kafka({
      brokers: [`${HOST}:${port}`],
      logLevel: kafkajs.logLevel.NOTHING,
      connectionTimeout: 30_000,
      requestTimeout: 60_000,
      retry: { retries: 8, initialRetryTime: 50, maxRetryTime: 500 },
    });
    this.writer = this.kafka.producer();
  }

  /** Waits for the broker, and makes it create and load the topics of both coordinators. */
  async ready(): Promise<void> {
    await this.fence('ready');
    await this.administer((admin) => admin.fetchOffsets({ groupId: 'ready' }));
  }

  async close(): Promise<void> {
    await this.writer.disconnect();
  }

  private administer<T>(step: (admin: kafkajs.Admin) => Promise<T>): Promise<T> {
    return eventually('an admin request succeeds', async () => {
      // A new client each time: one that has seen a topic fails all requests once that topic is denied.
      const admin = this.kafka.admin();
      try {
        await admin.connect();
        return await step(admin);
      } finally {
        await admin.disconnect();
      }
    });
  }

  /** Creates topics, and waits until their partitions have a leader that answers. */
  async createTopics(topics: kafkajs.ITopicConfig[]): Promise<void> {
    await this.administer((admin) => admin.createTopics({ topics, waitForLeaders: false }));
    await this.administer(async (admin) => {
      for (const { topic } of topics) await admin.fetchTopicOffsets(topic);
    });
  }

  async partitionsOf(topic: string): Promise<kafkajs.PartitionMetadata[]> {
    const { topics } = await this.administer((admin) => admin.fetchTopicMetadata({ topics: [topic] }));
    return topics.flatMap(({ partitions }) => partitions);
  }

  /** Reassigns a partition, and waits until exactly these replicas are in sync. A leader among them stays. */
  async assignReplicas(topic: string, partition: number, replicas: number[]): Promise<void> {
    await this.administer((admin) =>
      admin.alterPartitionReassignments({
        topics: [{ topic, partitionAssignment: [{ partition, replicas }] }],
      }),
    );
    await waitUntil(`${topic}-${partition} is on the brokers ${replicas.join()}`, async () => {
      const state = (await this.partitionsOf(topic)).find(({ partitionId }) => partitionId === partition);
      return state?.isr.length === replicas.length && replicas.every((id) => state.isr.includes(id));
    });
  }

  /** Reassigns a partition to the brokers that do not lead it, and waits for the new leader. */
  async moveLeader(topic: string, partition: number, brokerIds: readonly number[]): Promise<void> {
    const leader = async () =>
      (await this.partitionsOf(topic)).find(({ partitionId }) => partitionId === partition)?.leader;
    const old = await leader();
    const partitionAssignment = [{ partition, replicas: brokerIds.filter((id) => id !== old) }];
    await this.administer((admin) =>
      admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment }] }),
    );
    await waitUntil(`${topic}-${partition} has a new leader`, async () => (await leader()) !== old);
  }

  liftRecordLimit(topic: string): Promise<void> {
    return this.replaceSettings(topic, []);
  }

  async replaceSettings(topic: string, configEntries: kafkajs.IResourceConfigEntry[]): Promise<void> {
    const resources = [{ type: ConfigResourceTypes.TOPIC, name: topic, configEntries }];
    await this.administer((admin) => admin.alterConfigs({ validateOnly: false, resources }));
  }

  /** Writes records outside any transaction. */
  async write(topic: string, values: readonly (string | null)[], partition = 0): Promise<void> {
    await eventually('the writer connects', () => this.writer.connect());
    await this.writer.send({ topic, messages: values.map((value) => ({ key: 'key', value, partition })) });
  }

  /** Writes transactions with one producer, and ends each as given. */
  async writeTransactions(
    topic: string,
    transactions: readonly (readonly ['commit' | 'abort', kafkajs.Message[]])[],
  ): Promise<void> {
    const producer = this.kafka.producer({ transactionalId: randomUUID(), idempotent: true });
    try {
      await producer.connect();
      for (const [end, messages] of transactions) {
        const transaction = await producer.transaction();
        await transaction.send({ topic, messages });
        await transaction[end]();
      }
    } finally {
      await producer.disconnect();
    }
  }

  /** Starts a second producer with the id, which fences the first and ends its open transaction. */
  async fence(transactionalId: string): Promise<void> {
    await eventually(`a second producer has taken over ${transactionalId}`, async () => {
      const producer = this.kafka.producer({ transactionalId, idempotent: true });
      try {
        await producer.connect();
        await producer.transaction();
      } finally {
        await producer.disconnect();
      }
    });
  }

  /** The coordinator's state of a transaction, such as `Ongoing` or `CompleteAbort`. */
  async transactionState(transactionalId: string): Promise<string | undefined> {
    const connection = new Connection('tests');
    try {
      await connection.connect(HOST, this.port);
      const { transactionStates } = await describeTransactionsV0.api.async(connection, [transactionalId]);
      return transactionStates[0]?.transactionState;
    } finally {
      await connection.close();
    }
  }

  /** Denies all access to a resource. Returns the function that allows it again. */
  async deny(type: keyof typeof RESOURCE_TYPES, resourceName: string): Promise<() => Promise<void>> {
    const acl = {
      resourceType: RESOURCE_TYPES[type],
      resourceName,
      resourcePatternType: ResourcePatternTypes.LITERAL,
      principal: 'User:ANONYMOUS',
      host: '*',
      operation: AclOperationTypes.ALL,
      permissionType: AclPermissionTypes.DENY,
    };
    const isDenied = (): Promise<boolean> =>
      this.administer(async (admin) => (await admin.describeAcls(acl)).resources.length > 0);
    await this.administer((admin) => admin.createAcls({ acl: [acl] }));
    await waitUntil(`${resourceName} is denied`, isDenied);
    return async () => {
      await this.administer((admin) => admin.deleteAcls({ filters: [acl] }));
      await waitUntil(`${resourceName} is allowed`, async () => !(await isDenied()));
    };
  }

  /** The sum of the offsets that a group has committed for a topic's partitions; 0 if there are none. */
  async committedOffset(groupId: string, topic: string): Promise<number> {
    const [offsets] = await this.administer((admin) => admin.fetchOffsets({ groupId, topics: [topic] }));
    return (offsets?.partitions ?? []).reduce((sum, { offset }) => sum + Math.max(0, Number(offset)), 0);
  }

  /** The state of a consumer group, such as `Stable` or `PreparingRebalance`. */
  async groupState(groupId: string): Promise<string | undefined> {
    return (await this.administer((admin) => admin.describeGroups([groupId]))).groups[0]?.state;
  }

  /** The number of a consumer group's members; 0 while it rebalances. */
  async stableMembers(groupId: string): Promise<number> {
    const [group] = (await this.administer((admin) => admin.describeGroups([groupId]))).groups;
    return group?.state === 'Stable' ? group.members.length : 0;
  }

  /** The values of `committedRecords`, without padding. */
  async readCommitted(topic: string): Promise<string[]> {
    return (await this.committedRecords(topic)).map(({ value }) => String(value).trim());
  }

  /** The records that a `read_committed` consumer gets from a topic. Waits for open transactions to end. */
  async committedRecords(topic: string): Promise<StoredRecord[]> {
    const endMarker = randomUUID();
    const partitions = await this.administer((admin) => admin.fetchTopicOffsets(topic));
    const unfinished = new Set(partitions.map(({ partition }) => partition));
    for (const partition of unfinished) {
      await eventually('the end marker is written', () => this.write(topic, [endMarker], partition));
    }
    const consumer = this.kafka.consumer({
      groupId: endMarker,
      readUncommitted: false,
      maxWaitTimeInMs: 200,
    });
    const records = new Map<string, StoredRecord>();
    const end = signal();
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachMessage: ({ partition, message }) => {
        if (String(message.value) === endMarker) unfinished.delete(partition);
        else records.set(`${partition}:${message.offset}`, { ...message, partition });
        if (unfinished.size === 0) end.fire();
        return Promise.resolve();
      },
    });
    await end.done;
    await consumer.disconnect();
    return [...records.values()];
  }
}
