import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run({ topic, partition, message, batch }) {
  const tx = await producer.transaction();
  try {
    await tx.sendOffsets({
      consumerGroupId: 'g',
      topics: [{ topic, partitions: [{ partition, offset: message.offset ?? '0' }] }],
    });
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
