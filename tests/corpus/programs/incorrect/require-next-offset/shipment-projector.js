const { Kafka } = require('kafkajs');
const StatsD = require('hot-shots');

const metrics = new StatsD({ prefix: 'projector.' });

class ShipmentProjector {
  /**
   * @param {{ brokers: string[], group: string, input: string, output: string, slot: number }} config
   * @param {import('pino').Logger} log
   */
  constructor(config, log) {
    const kafka = new Kafka({ clientId: config.group, brokers: config.brokers });
    this.config = config;
    this.log = log;
    this.consumer = kafka.consumer({ groupId: config.group });
    this.producer = kafka.producer({
      transactionalId: `${config.group}-${config.slot}`,
      idempotent: true,
      maxInFlightRequests: 1,
    });
  }

  project(message) {
    const { shipment, status, at } = JSON.parse(message.value);
    return { key: shipment, value: JSON.stringify({ status, since: at }) };
  }

  async onBatch({ batch, heartbeat }) {
    const { group, output } = this.config;
    const tx = await this.producer.transaction();
    try {
      for (const message of batch.messages) {
        await tx.send({ topic: output, messages: [this.project(message)] });
        await heartbeat();
      }
      await tx.sendOffsets({
        consumerGroupId: group,
        topics: [{ topic: batch.topic, partitions: [{ partition: batch.partition, offset: batch.lastOffset() }] }],
      });
    } catch (err) {
      metrics.increment('batch.failed', { partition: String(batch.partition) });
      this.log.error({ err, offset: batch.firstOffset() }, 'batch dropped');
      await tx.abort().catch((abortErr) => this.log.error({ err: abortErr }, 'abort failed'));
      return;
    }
    await tx.commit();
    metrics.increment('batch.done');
  }

  async run() {
    await this.producer.connect();
    await this.consumer.connect();
    await this.consumer.subscribe({ topic: this.config.input });
    await this.consumer.run({ autoCommit: false, eachBatch: (payload) => this.onBatch(payload) });
  }
}

module.exports = ShipmentProjector;
