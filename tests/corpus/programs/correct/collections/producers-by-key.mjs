import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['broker:9092'] } });
const lanes = new Map();
async function laneOf(id) {
  let lane = lanes.get(id);
  if (!lane) {
    lane = kafka.producer({ kafkaJS: { transactionalId: id } });
    await lane.connect();
    lanes.set(id, lane);
  }
  return lane;
}
async function drop(id) {
  const lane = lanes.get(id);
  lanes.delete(id);
  await lane?.disconnect();
}
export async function copy(id, messages) {
  try {
    const lane = await laneOf(id);
    await lane.transaction();
    await lane.send({ topic: 'copies', messages });
    await lane.commit();
  } catch (error) {
    await drop(id);
    throw error;
  }
}
