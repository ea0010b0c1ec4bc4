import { expect, it } from 'vitest';
import { projectRulesIn } from '../../../../harness/reports.ts';

it('options with defaults hide no transaction, and no random id', () => {
  const text = `import { Kafka } from 'kafkajs';
    export class Feed {
      constructor(options = {}) {
        this.options = { isAtomic: options.isAtomic ?? false };
        const transactionalId = this.options.isAtomic ? String(Math.random()) : undefined;
        this.producer = new Kafka({ brokers: [] }).producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
      }
      async publish(record) {
        if (!this.options.isAtomic) return;
        const tx = await this.producer.transaction();
        tx.send(record);
        await tx.commit();
      }
    }`;

  expect(projectRulesIn(text)).toEqual(['valid-transactional-producer', 'no-floating-transaction-call']);
});
