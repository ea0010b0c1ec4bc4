import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['broker:9092'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
export async function publish(rows) {
  let done = 0;
  const transaction = await producer.transaction();
  try {
    for (const row of rows) {
      await transaction.send({ topic: 'rows', messages: [{ value: row }] });
    }
    done |= 4;
    await transaction.commit();
  } catch (error) {
    if ((done & 4) === 0) await transaction.abort().catch(() => undefined);
    throw error;
  }
}
