import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const producerOf = (shard) =>
  kafka.producer({ transactionalId: shard, idempotent: true, maxInFlightRequests: 1 });
async function* begun(shards) {
  for (const shard of shards) {
    const tx = await producerOf(shard).transaction();
    yield { tx, shard };
  }
}
export async function run(shards) {
  for await (const { tx, shard } of begun(shards)) {
    try {
      await tx.send({ topic: 't', messages: [{ value: shard }] });
    } catch (error) {
      await tx.abort().catch(console.warn);
      throw error;
    }
    await tx.commit();
  }
}
