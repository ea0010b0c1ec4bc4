const { Kafka } = require('kafkajs');

const kafka = new Kafka({ clientId: 'app', brokers: ['broker:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });

exports.publish = async (messages) => {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages }).catch(async (error) => {
      await transaction.abort();
      throw error;
    });
    await transaction.commit();
  } catch {
    process.exit(1);
  }
};
