import { describe } from 'vitest';
import { KAFKAJS, PLATFORMATIC, itLeavesAlone, itReports } from './variations.js';

describe("a test for a fenced producer that the application's own errors come to, too", () => {
  const program = (test: string, client = 'kafkajs'): string => `
    ${client === 'kafkajs' ? KAFKAJS : PLATFORMATIC}
    export async function run(m, work) {
      const tx = await producer.${client === 'kafkajs' ? 'transaction' : 'beginTransaction'}();
      try { await tx.send(m); await work(); } catch (e) { if (!(${test})) await undo(tx); throw e; }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    [`e.type === 'INVALID_PRODUCER_EPOCH'`],
    [`(e.cause?.type ?? e.type) === 'INVALID_PRODUCER_EPOCH'`],
    ['e.code === 47'],
    [`['INVALID_PRODUCER_EPOCH'].includes(e.type)`],
    ['({ INVALID_PRODUCER_EPOCH: true })[e.type]'],
    [`e.findBy?.('apiId', 'PRODUCER_FENCED')`, 'platformatic'],
  ]);
  itReports('require-transaction-end', program, [
    [`e.code === 'ENOENT'`],
    [`['INVALID_PRODUCER_EPOCH', 'validation'].includes(e.type)`],
  ]);
});

describe('a test file that mocks a module', () => {
  const program = (mock: string): string => `import { Kafka } from 'kafkajs';
    ${mock}
    export const begin = () => new Kafka({}).producer().transaction();`;

  itLeavesAlone(program, [[`jest.mock('kafkajs');`], [`vi.mock('kafkajs', () => ({ Kafka: vi.fn() }));`]]);
  itReports('valid-transactional-producer', program, [[`jest.mock('./database');`]]);
});
