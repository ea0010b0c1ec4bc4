import { expect, it } from 'vitest';
import { validTransactionalProducer } from '../../../../src/rules/valid-transactional-producer.ts';
import { offersOf } from '../../../harness/offered.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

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

const APPLIED = 'unsafe: Set `idempotent: true`.';
const WITHHELD =
  'none: First check that `retry.retries` is not 0, which kafkajs refuses for an idempotent producer.';

it.each([
  ['', '', APPLIED],
  ['retry: { factor: 1 }', 'retry: { retries: 3 }', APPLIED],
  ['', 'retry: { retries: 0 }', WITHHELD],
  ['', 'retry: config.retry', WITHHELD],
  ['retry: { retries: 0 }', '', WITHHELD],
  ['...config', '', WITHHELD],
])('makes a producer idempotent with `%s` on the client and `%s` on the producer', (shared, own, summary) => {
  const code = `import { Kafka } from 'kafkajs';
    import config from 'config';
    const kafka = new Kafka({ brokers: [], ${shared} });
    const producer = kafka.producer({ transactionalId: 'orders', maxInFlightRequests: 1, idempotent: false, ${own} });
    export const begin = () => producer.transaction();`;

  expect(offersOf(code, 'app.js', /valid-transactional/)[0]?.summary).toBe(summary);
});

it.each([
  ['id: string', /^unsafe: Set `maxInFlightRequests: 1`/],
  ['id?: string', /^none/],
  ['id: string | undefined', /^none/],
])('adds a setting only if the producer always has an id: %s', (parameter, summary) => {
  const code = `import { Kafka } from 'kafkajs';
export const begin = (${parameter}) => new Kafka({}).producer({ idempotent: true, transactionalId: id }).transaction();`;

  expect(offersOf(code, 'a.ts', /transactional-producer/)[0]?.summary).toMatch(summary);
});
