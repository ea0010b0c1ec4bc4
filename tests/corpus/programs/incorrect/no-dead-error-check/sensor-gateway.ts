import { KafkaJS } from '@confluentinc/kafka-javascript';
import { setTimeout as sleep } from 'node:timers/promises';

const { ErrorCodes, Kafka } = KafkaJS;

interface Sample {
  sensor: string;
  at: number;
  value: number;
}

const codeOf = (err: unknown): number => (err as { code?: number } | null)?.code ?? 0;

const DELIVERY_TIMEOUTS: readonly number[] = [ErrorCodes.ERR__MSG_TIMED_OUT];

export class SensorGateway {
  readonly #producer: KafkaJS.Producer;

  constructor(brokers: string[], site: string) {
    this.#producer = new Kafka({ kafkaJS: { clientId: 'sensor-gateway', brokers } }).producer({
      kafkaJS: { transactionalId: `sensor-gateway-${site}` },
    });
  }

  open = () => this.#producer.connect();

  async #write(samples: Sample[], attempt = 0): Promise<void> {
    try {
      await this.#producer.send({
        topic: 'sensors.samples',
        messages: samples.map(({ sensor, at, value }) => ({ key: sensor, value: `${at};${value}` })),
      });
    } catch (err) {
      if (attempt < 3 && DELIVERY_TIMEOUTS.includes(codeOf(err))) {
        await sleep(500 * (attempt + 1));
        return this.#write(samples, attempt + 1);
      }
      throw err;
    }
  }

  async upload(samples: Sample[]): Promise<void> {
    await this.#producer.transaction();
    try {
      await this.#write(samples);
    } catch (err) {
      await this.#producer.abort().catch((abortErr) => console.error('abort failed', abortErr));
      throw err;
    }
    try {
      await this.#producer.commit();
    } catch (err) {
      if (codeOf(err) === ErrorCodes.ERR_TRANSACTION_ABORTABLE) {
        await this.#producer.abort().catch((abortErr) => console.error('abort failed', abortErr));
      } else {
        await this.#producer.disconnect();
      }
      throw err;
    }
  }
}
