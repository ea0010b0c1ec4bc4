import { describe, expect, it } from 'vitest';
import { moduleShapeOf } from '../../../src/clients/index.ts';
import { lint } from '../../harness/lint.ts';

describe('drop-in forks', () => {
  it.each([
    ['kafkajs-fixes', 'kafkajs'],
    ['kafkajs-fixes/types', 'kafkajs/types'],
    ['@514labs/kafka-javascript', '@confluentinc/kafka-javascript'],
    ['@514labs/kafka-javascript/lib/kafkajs', '@confluentinc/kafka-javascript/lib/kafkajs'],
    ['node-rdkafka-imhoff', 'node-rdkafka'],
  ])('%s has the API of %s', (fork, original) => {
    expect(moduleShapeOf(fork)).toBeDefined();
    expect(moduleShapeOf(fork)).toEqual(moduleShapeOf(original));
  });

  it('reports a mistake in a file that names only the fork', () => {
    const code = `import { KafkaJS } from '@514labs/kafka-javascript';
      const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'orders' });
      export async function publish(messages) {
        const transaction = await producer.transaction();
        await transaction.send({ topic: 'orders', messages });
      }`;

    expect(lint(code, 'publish.js').map(({ rule }) => rule)).toContain('require-transaction-end');
  });
});
