import { promisify } from 'node:util';
import Kafka from 'node-rdkafka';
const { ERRORS } = Kafka.CODES;
const producer = new Kafka.Producer({ 'transactional.id': 't' });

const begin = promisify(producer.beginTransaction.bind(producer));
const commit = promisify(producer.commitTransaction.bind(producer));
const abort = promisify(producer.abortTransaction.bind(producer));
export async function ship() {
  await begin();
  try {
    await commit().catch((cause) => {
      const own = new Error('failed');
      own.aborts = true;
      if (!cause.isTxnRequiresAbort) delete own.aborts;
      throw own;
    });
  } catch (e) {
    if (e.aborts) await abort().catch(console.warn);
    throw e;
  }
}
