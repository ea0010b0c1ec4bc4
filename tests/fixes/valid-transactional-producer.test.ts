import { RuleTester } from '../harness/rule-tester.js';
import { validTransactionalProducer } from '../../src/rules/valid-transactional-producer.js';

new RuleTester().run('fixes of valid-transactional-producer', validTransactionalProducer, {
  valid: [],
  invalid: [
    {
      name: 'offers to set what is missing',
      diff: `
 import { Kafka } from 'kafkajs';
 const producer = new Kafka({ brokers: [] }).producer({
   transactionalId: 'orders',
+  idempotent: true,
+  maxInFlightRequests: 1,
 });
 export const begin = () => producer.transaction();
`,
      errors: [
        {
          messageId: 'setting',
          suggestions: [
            { messageId: 'setRequired', desc: 'Set `idempotent: true, maxInFlightRequests: 1`.' },
          ],
        },
      ],
    },
    {
      name: 'offers to set what is missing on one line',
      diff: `
 import { Kafka } from 'kafkajs';
-const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'orders', idempotent: true });
+const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
 export const begin = () => producer.transaction();
`,
      errors: [
        {
          messageId: 'setting',
          suggestions: [{ messageId: 'setRequired', desc: 'Set `maxInFlightRequests: 1`.' }],
        },
      ],
    },
    {
      name: 'offers to set what is wrong',
      diff: `
 import { Kafka } from 'kafkajs';
-const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'orders', idempotent: false, maxInFlightRequests: 1 });
+const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
 export const begin = () => producer.transaction();
`,
      errors: [
        {
          messageId: 'setting',
          suggestions: [{ messageId: 'setRequired', desc: 'Set `idempotent: true`.' }],
        },
      ],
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
