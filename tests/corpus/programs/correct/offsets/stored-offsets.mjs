import { KafkaConsumer, Producer } from 'node-rdkafka';
export class Relay {
  #kept = [];
  constructor(brokers) {
    this.consumer = new KafkaConsumer(
      { 'metadata.broker.list': brokers, 'group.id': 'g', 'enable.auto.commit': false },
      {},
    );
    this.producer = new Producer({ 'metadata.broker.list': brokers, 'transactional.id': 't' });
    this.consumer.on('data', (message) => this.take(message));
  }
  take(message) {
    this.onValue(message.value);
    this.#kept.push({ topic: message.topic, partition: message.partition, offset: message.offset });
  }
  flush(done) {
    const positions = this.#kept.map((p) => ({ ...p, offset: p.offset + 1 }));
    this.producer.sendOffsetsToTransaction(positions, this.consumer, 1000, done);
  }
}
