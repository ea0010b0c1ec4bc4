import { Producer, stringSerializers } from '@platformatic/kafka';

/** @param {any} err */
const hasApiId = (err, ...ids) => ids.some((id) => Boolean(err?.findBy?.('apiId', id)));

export class AlertPublisher {
  #config;
  #producer;
  #log;

  constructor({ log, ...config }) {
    this.#log = log;
    this.#config = config;
    this.#producer = this.#create();
  }

  #create() {
    const { brokers, station } = this.#config;
    return new Producer({
      clientId: `alerts-${station}`,
      bootstrapBrokers: brokers,
      idempotent: true,
      transactionalId: `alerts-${station}`,
      serializers: stringSerializers,
    });
  }

  async #rollBack(tx) {
    try {
      await tx.abort();
    } catch (abortErr) {
      if (hasApiId(abortErr, 'TRANSACTION_ABORTABLE')) {
        this.#log.warn({ err: abortErr }, 'the coordinator wants another abort');
        await tx.abort().catch((err) => this.#log.error({ err }, 'second abort failed'));
        return;
      }
      this.#log.error({ err: abortErr }, 'abort failed, closing the producer');
      await this.#producer.close(true);
    }
  }

  async publish(alerts, attempt = 1) {
    const messages = alerts.flatMap(({ id, regions, text }) =>
      regions.map((region) => ({ topic: 'weather.alerts', key: region, value: JSON.stringify({ id, text }) })),
    );
    const tx = await this.#producer.beginTransaction();
    try {
      await tx.send({ messages });
    } catch (err) {
      await this.#rollBack(tx);
      throw err;
    }
    try {
      await tx.commit();
    } catch (err) {
      await this.#producer.close(true);
      if (attempt === 3) {
        throw new Error(`${alerts.length} alerts may or may not be published`, { cause: err });
      }
      this.#producer = this.#create();
      await this.publish(alerts, attempt + 1);
    }
  }
}
