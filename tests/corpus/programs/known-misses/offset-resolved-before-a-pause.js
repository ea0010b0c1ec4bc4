import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['kafka:9092'] });
const settings = { transactionalId: 'parcels-0', idempotent: true, maxInFlightRequests: 1 };
const producer = kafka.producer(settings);
const consumer = kafka.consumer({ groupId: 'parcels' });

async function dispatch({ batch, resolveOffset, pause }) {
  const { topic, partition } = batch;
  for (const message of batch.messages) {
    resolveOffset(message.offset);
    if (message.headers.onHold) {
      setTimeout(pause(), 5000);
      return;
    }
    const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }];
    const tx = await producer.transaction();
    await tx.send({ topic: 'dispatched', messages: [{ value: message.value }] });
    await tx.sendOffsets({ consumerGroupId: 'parcels', topics: [{ topic, partitions }] });
    await tx.commit();
  }
}

await producer.connect();
await consumer.run({
  autoCommit: false,
  eachBatchAutoResolve: false,
  eachBatch: (payload) => dispatch(payload).catch(() => process.exit(1)),
});
