import { expect, it } from 'vitest';
import { validTransactionalProducer } from '../../../../src/rules/valid-transactional-producer.ts';
import { offersOf } from '../../../harness/offered.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

const REUSE = 'producerId: -1n, producerEpoch: -1';
const SETS_IDEMPOTENT = {
  messageId: 'setting' as const,
  suggestions: [{ messageId: 'setRequired' as const, desc: 'Set `idempotent: true`.' }],
};

new RuleTester().run('fixes of valid-transactional-producer', validTransactionalProducer, {
  valid: [],
  invalid: [
    {
      name: 'offers to set what is missing',
      diff: `
 import { Producer } from '@platformatic/kafka';
 const producer = new Producer({
   transactionalId: 'orders',
   producerId: -1n,
   producerEpoch: -1,
+  idempotent: true,
 });
 export const begin = () => producer.beginTransaction();
`,
      errors: [SETS_IDEMPOTENT],
    },
    {
      name: 'offers to set what is missing on one line',
      diff: `
 import { Producer } from '@platformatic/kafka';
-const producer = new Producer({ transactionalId: 'orders', ${REUSE} });
+const producer = new Producer({ transactionalId: 'orders', ${REUSE}, idempotent: true });
 export const begin = () => producer.beginTransaction();
`,
      errors: [SETS_IDEMPOTENT],
    },
    {
      name: 'offers to set what is wrong',
      diff: `
 import { Producer } from '@platformatic/kafka';
-const producer = new Producer({ transactionalId: 'orders', idempotent: false, ${REUSE} });
+const producer = new Producer({ transactionalId: 'orders', idempotent: true, ${REUSE} });
 export const begin = () => producer.beginTransaction();
`,
      errors: [SETS_IDEMPOTENT],
    },
    {
      name: 'offers nothing for an id that changes on every start',
      code: `
import { Kafka } from 'kafkajs';
import { randomUUID } from 'node:crypto';
const producer = new Kafka({ brokers: [] }).producer({ transactionalId: randomUUID(), idempotent: true, maxInFlightRequests: 1 });
export const begin = () => producer.transaction();
`,
      errors: [{ messageId: 'randomId' }],
    },
  ],
});

it.each([
  ['id: string', /^unsafe: Set `idempotent: true`/],
  ['id?: string', /^none/],
  ['id: string | undefined', /^none/],
])('adds a setting only if the producer always has an id: %s', (parameter, summary) => {
  const code = `import { Producer } from '@platformatic/kafka';
export const begin = (${parameter}) => new Producer({ ${REUSE}, transactionalId: id }).beginTransaction();`;

  expect(offersOf(code, 'a.ts', /transactional-producer/)[0]?.summary).toMatch(summary);
});
