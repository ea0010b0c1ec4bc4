import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('the settings of a producer', () => {
  const program = (settings = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(options) {
  const p = kafka.producer(${settings});
  const tx = await p.transaction();
  await tx.commit();
}
`;

  itLeavesAlone(program, [
    ['c', "const c = { idempotent: true, maxInFlightRequests: 1 }; const d = c; d.transactionalId = 't';"],
    ['c', 'const c = { idempotent: true, maxInFlightRequests: 1 }; _.merge(c, library.config);'],
    ['c', "const c = { idempotent: true, maxInFlightRequests: 1 }; (c as any).transactionalId = 't';"],
    ['c', 'const c = {}; library.configure(c);'],
    [
      '{ ...B, ...(options.id && { transactionalId: options.id }) }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
    [
      '{ ...B, transactionalId: id }',
      `const B = { idempotent: true, maxInFlightRequests: 1 };
      const me = { name: 'a', at: Date.now() };
      const id = me.name;`,
    ],
    [
      '{ ...B, transactionalId: options.id ?? crypto.randomUUID() }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
  ]);

  itReports('valid-transactional-producer', program, [
    [
      '{ ...B, transactionalId: `a-${Math.floor(Math.random() * 1000)}` }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
    [
      '{ ...B, transactionalId: `a-${Date.now() % 1000}` }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
    [
      '{ ...B, transactionalId: `a-${performance.now()}` }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
    [
      '{ ...B, transactionalId: `a-${process.hrtime.bigint()}` }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
    [
      '{ ...B, transactionalId: globalThis.crypto.randomUUID() }',
      'const B = { idempotent: true, maxInFlightRequests: 1 };',
    ],
    [
      '{ ...B, transactionalId: id }',
      "const B = { idempotent: true, maxInFlightRequests: 1 }; const [id] = crypto.randomUUID().split('-');",
    ],
  ]);
});
