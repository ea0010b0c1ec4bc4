// A wrapper that offers a transaction, and a file that only sends through it.

export const WRAPPER = `import { Kafka, type ProducerRecord, type Transaction } from 'kafkajs';

export class Bus {
  private readonly kafka = new Kafka({ brokers: ['localhost:9092'] });
  private readonly plain = this.kafka.producer();
  private readonly atomic = this.kafka.producer({ transactionalId: 'bus', idempotent: true, maxInFlightRequests: 1 });

  async connect(): Promise<void> {
    await Promise.all([this.plain.connect(), this.atomic.connect()]);
  }

  async send(record: ProducerRecord): Promise<void> {
    await this.plain.send(record);
  }

  async atomically(work: (transaction: Transaction) => Promise<void>): Promise<void> {
    const transaction = await this.atomic.transaction();
    try {
      await work(transaction);
    } catch (error) {
      await transaction.abort().catch(console.error);
      throw error;
    }
    await transaction.commit();
  }
}
`;

export const senderOf = (name: string): string => `import type { Bus } from './bus';

interface Item {
  readonly id: string;
  readonly amount: number;
}

export class ${name} {
  private readonly items = new Map<string, Item>();

  constructor(private readonly bus: Bus) {}

  async save(item: Item): Promise<void> {
    if (item.amount < 0) throw new RangeError('The amount is negative.');
    this.items.set(item.id, item);
    await this.bus.send({ topic: '${name}', messages: [{ key: item.id, value: JSON.stringify(item) }] });
  }

  async remove(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      try {
        await this.bus.send({ topic: '${name}', messages: [{ key: id, value: null }] });
        this.items.delete(id);
      } catch (error) {
        console.error('Cannot remove', id, error);
      }
    }
  }
}
`;
