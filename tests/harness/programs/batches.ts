// Handlers of batches, for the rules about offsets.
import { kafkajs } from '../client-preludes.ts';

export const SEND = "await tx.send({ topic: 'payments', messages: [{ value: message.value }] });";

export const sendOffsets = (offset = 'batch.lastOffset()', group = "consumerGroupId: 'payments'"): string =>
  `await tx.sendOffsets({ ${group}, topics: [{ topic: batch.topic, partitions: [{ partition: batch.partition, offset: String(BigInt(${offset}) + 1n) }] }] });`;

interface Parts {
  /** Line 4. */
  readonly before?: string;
  /** Line 7. */
  readonly work: string;
  /** What follows the abort. */
  readonly reaction?: string;
  /** What follows the commit. */
  readonly after?: string;
  readonly options?: string;
  readonly client?: (code: string) => string;
}

export const eachBatch = ({
  before = '',
  work,
  reaction = 'throw error;',
  after = '',
  options = '',
  client = kafkajs,
}: Parts): string =>
  client(`
import { lookUp, recover } from 'elsewhere'; const consumer = new ${client === kafkajs ? '' : 'KafkaJS.'}Kafka({}).consumer({ groupId: 'payments' });
async function eachBatch({ batch, resolveOffset, heartbeat, isRunning, isStale }) {
  ${before}
  const tx = await producer.transaction();
  try {
    ${work}
  } catch (error) {
    await tx.abort().catch(console.error);
    ${reaction}
  }
  await tx.commit();
  ${after}
}
await consumer.run({ autoCommit: false, ${options} eachBatch });`);

export const pipelineOffsets = (offset = 'String(Number(batch.lastOffset()) + 1)', group = "'g'"): string =>
  `await tx.sendOffsets({ consumerGroupId: ${group}, topics: [{ topic: 'in', partitions: [{ partition: 0, offset: ${offset} }] }] });`;
export const pipeline = (work: string, source = "'main:9092'"): string => `import { Kafka } from 'kafkajs';
  import { validate } from 'schemas';
  const options = { topic: 'in' };
  const producer = new Kafka({ brokers: ['main:9092'] }).producer({ transactionalId: 't' });
  const consumer = new Kafka({ brokers: [${source}] }).consumer({ groupId: 'g' });
  consumer.run({ autoCommit: false, async eachBatch({ batch, pause, resolveOffset }) {
    const tx = await producer.transaction();
    ${work}
    await tx.commit();
  } });`;
