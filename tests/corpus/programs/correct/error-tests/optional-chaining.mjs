import { Producer } from '@platformatic/kafka';
const producer = new Producer({
  clientId: 'c',
  bootstrapBrokers: ['b'],
  producerId: -1n, producerEpoch: -1, transactionalId: 't',
  idempotent: true,
  retries: 2,
});
export async function run(stream) {
  for await (const messages of stream) {
    let transaction;
    try {
      transaction = await producer.beginTransaction();
    } catch (error) {
      console.error(error);
      (transaction?.abort()).catch(console.error);
      continue;
    }
    try {
      await transaction.send({ messages });
    } catch (error) {
      await transaction.abort().catch(() => undefined);
      await producer.close();
      throw error;
    }
    await transaction.commit();
  }
}
