/** @param {import('kafkajs').Producer} producer */
export async function publish(producer, messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}
