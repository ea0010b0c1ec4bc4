import { promisify } from 'node:util';
import Kafka from 'node-rdkafka';
const { ERRORS } = Kafka.CODES;
const producer = new Kafka.Producer({ 'transactional.id': 't' });

const begin = promisify(producer.beginTransaction.bind(producer));
const commit = promisify(producer.commitTransaction.bind(producer));

const die = (error) => {
  console.error(error);
  process.exit(1);
};
export const onAssign = () => begin().catch(die);
export const onRevoke = () => commit().catch(die);
