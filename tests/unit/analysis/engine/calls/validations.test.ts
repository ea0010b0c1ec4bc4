import { describe, expect, it } from 'vitest';
import { TestProject, type Files } from '../../../../harness/linted-project.ts';
import { ABORT, KAFKAJS } from '../../../../harness/twins.ts';

const OPEN = ['require-transaction-end'];

const HELPERS = `import { z } from 'zod';
export const Order = z.object({ id: z.string() });
export function validate(input) { if (!input.id) throw new Error('no id'); return input; }
export const decode = (input) => Order.parse(input);
export const clone = (input) => JSON.parse(JSON.stringify(input));
export const trim = (input) => input.id.trim();
export function topicOf(kind) { if (kind === 'order') return 'orders'; throw new Error('unknown kind'); }`;

/** The rules that report in a publisher which runs `statement` between its begin and its `try`. */
function rulesWith(statement: string, others: Files = {}): string[] {
  const publisher = `${KAFKAJS}
    import path from 'node:path';
    import qs from 'qs';
    import * as v from 'valibot';
    import { orderSchema } from '@shop/contracts';
    import { clone, decode, Order, topicOf, trim, validate } from './helpers.js';
    let producer;
    export async function publish(input) {
      let tx;
      try {
        if (!producer) { producer = make(); await producer.connect(); }
        tx = await producer.transaction();
      } catch (error) { producer = undefined; throw error; }
      const value = ${statement};
      try {
        await tx.send({ topic: 'orders', messages: [{ value }] });
      } catch (error) { ${ABORT} producer = undefined; throw error; }
      try { await tx.commit(); } catch (error) { producer = undefined; throw error; }
    }`;
  const manifest = JSON.stringify({ private: true, dependencies: { kafkajs: '^2.2.4' } });
  const files = { 'package.json': manifest, 'helpers.js': HELPERS, 'publisher.js': publisher };
  return new TestProject({ ...files, ...others }).lint('publisher.js');
}

it.each([
  'orderSchema.parse(input)',
  'Order.parse(input)',
  'v.parse(v.string(), input)',
  'validate(input)',
  'decode(input)',
])('lets `%s` leave a transaction open', (statement) => {
  expect(rulesWith(statement)).toEqual(OPEN);
});

it.each([
  'orderSchema.safeParse(input)',
  'path.parse(input).name',
  'qs.parse(input)',
  'Date.parse(input)',
  'trim(input)',
  "topicOf('order')",
])('does not expect `%s` to throw', (statement) => {
  expect(rulesWith(statement)).toEqual([]);
});

it('knownFalse: a helper is assumed to throw for any input that is not a constant', () => {
  expect(rulesWith('clone(input)')).toEqual(OPEN);
});

describe.each(['orderSchema.parse(input)', 'validate(input)'])('an error of `%s`', (statement) => {
  const rulesWithCaller = (caller: string): string[] =>
    rulesWith(statement, { 'main.js': `import { publish } from './publisher.js'; ${caller}` });

  it('is reported if a worker takes its next job', () => {
    const caller = "import { Worker } from 'bullmq'; new Worker('orders', (job) => publish(job.data));";

    expect(rulesWithCaller(caller)).toEqual(OPEN);
  });

  it('is reported if a script goes on to its next record', () => {
    const caller = 'for (const order of orders) await publish(order).catch(console.error);';

    expect(rulesWithCaller(caller)).toEqual(OPEN);
  });

  it('is accepted if the only caller exits', () => {
    expect(rulesWithCaller('publish(order).catch(() => process.exit(1));')).toEqual([]);
  });
});

it('finds a resend of records that come from a helper which may throw', () => {
  const project = new TestProject({
    'redact.js': `const masked = (value) => (Array.isArray(value) ? value.map(masked) : String(value));
      export function redact(message) {
        try {
          return { topic: 'clean', value: Buffer.from(JSON.stringify(masked(JSON.parse(message.value)))) };
        } catch {
          return { topic: 'quarantine', value: message.value };
        }
      }`,
    'main.js': `import { redact } from './redact.js';
      export async function copy(producer, messages, offsets) {
        await producer.beginTransaction();
        for (let attempt = 0; ; attempt++) {
          for (const message of messages) await producer.send(redact(message));
          try {
            await producer.sendOffsetsToTransaction(offsets, 'copy');
            break;
          } catch (error) {
            if (error.name !== 'TimeoutException' || attempt > 2) throw error;
          }
        }
        await producer.commitTransaction();
      }`,
  });

  expect(project.lint('main.js')).toContain('no-transactional-send-retry');
});
