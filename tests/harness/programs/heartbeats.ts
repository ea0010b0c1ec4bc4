/** A whole kafkajs worker, whose batch handler calls `heartbeat()` inside its transaction. */
const workerWith = (handler: string): string => `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const transactionalId = \`payments-\${process.env.POD_NAME}\`;
const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: 'payments' });

async function eachBatch({ batch, heartbeat }) {
  let transaction;
  try {
    transaction = await producer.transaction();
    for (const { key, value } of batch.messages) {
      await transaction.send({ topic: 'payments', messages: [{ key, value }] });
      await heartbeat();
    }
    const partitions = [{ partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) }];
    await transaction.sendOffsets({ consumerGroupId: 'payments', topics: [{ topic: batch.topic, partitions }] });
    await transaction.commit();
  } catch (error) {
    console.error(error);
    ${handler}
  }
}

export async function run() {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ autoCommit: false, eachBatch });
}`;

const ABORT = 'if (transaction?.isActive()) await transaction.abort()';

export const HEARTBEAT_HANDLERS = {
  swallowing: workerWith(`${ABORT}.catch(console.error);`),
  rethrowing: workerWith(`${ABORT}.catch(console.error); throw error;`),
  alwaysExiting: workerWith('process.exit(1);'),
  followingTheHelp: workerWith(`if (error.type === 'REBALANCE_IN_PROGRESS') {
      ${ABORT}.catch(() => process.exit(1));
      throw error;
    }
    process.exit(1);`),
};

/** The worker that always exits, for Confluent's client. */
export const CONFLUENT_WORKER = HEARTBEAT_HANDLERS.alwaysExiting
  .replace("{ Kafka } from 'kafkajs'", "{ KafkaJS } from '@confluentinc/kafka-javascript'")
  .replace(/new Kafka\((.*)\)/, 'new KafkaJS.Kafka({ kafkaJS: $1 })')
  .replace(/kafka.producer\(.*\)/, 'kafka.producer({ kafkaJS: { transactionalId } })')
  .replace(
    "{ groupId: 'payments' }",
    "{ kafkaJS: { groupId: 'payments', autoCommit: false, fromBeginning: true } }",
  )
  .replace("consumerGroupId: 'payments'", 'consumer')
  .replace("['orders'], fromBeginning: true", "['orders']")
  .replace('autoCommit: false, eachBatch', 'eachBatch');
