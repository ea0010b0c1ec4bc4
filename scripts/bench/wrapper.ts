// A project whose files send through a wrapper. The wrapper also offers a transaction, which none of them
// uses.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inTemporaryFolder } from './projects.js';
import { benchRepositories } from './repositories.js';

const SENDERS = 50;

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

const mainOf = (names: readonly string[]): string => `import { Bus } from './bus';
${names.map((name) => `import { ${name} } from './${name}';`).join('\n')}

const bus = new Bus();
await bus.connect();
export const services = [${names.map((name) => `new ${name}(bus)`).join(', ')}];
`;

export const benchWrapper = (rounds: number): string =>
  inTemporaryFolder((parent) => {
    const folder = join(parent, 'unused-transaction');
    const names = Array.from({ length: SENDERS }, (_, index) => `Service${index}`);
    const files = {
      'package.json': JSON.stringify({ type: 'module', dependencies: { kafkajs: '2.2.4' } }),
      'bus.ts': WRAPPER,
      'main.ts': mainOf(names),
      ...Object.fromEntries(names.map((name) => [`${name}.ts`, senderOf(name)])),
    };
    mkdirSync(folder);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return benchRepositories([folder], rounds, false);
  });
