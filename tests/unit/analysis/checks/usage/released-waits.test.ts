import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';

const PUBLISHER = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({});
const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();
async function publish(value) {
  try {
    const tx = await producer.transaction();
    await tx.send({ topic: 'orders', messages: [{ value }] });
    await tx.commit();
  } catch { process.exit(1); }
}`;

const MADE = "import { Thing } from 'acme-things'; const it = new Thing();";

const route = (body: string): string =>
  `import express from 'express'; express().post('/', async ({ body: input }) => { ${body} });`;

const LAYOUTS: Record<string, (body: string) => string> = {
  'the same file': (body) => `${MADE} ${route(body)}`,
  'another module': (body) => `import { it } from './store'; ${route(body)}`,
  'an injection': (body) => `import { Body, Controller, Post } from '@nestjs/common';
    @Controller() export class Orders {
      constructor(private readonly it) {}
      @Post() async create(@Body() input) { ${body.replaceAll(/\bit\b/g, 'this.it')} }
    }`,
};

describe.each(Object.entries(LAYOUTS))('an object from %s', (_, layout) => {
  const isReported = (before: string, after: string): boolean =>
    new TestProject({
      'store.ts': `${MADE} export { it };`,
      'main.ts': `${PUBLISHER} ${layout(`${before} try { await publish(input); } finally { ${after} }`)}`,
    })
      .lint('main.ts')
      .includes('no-concurrent-transactions');

  it.each([
    ['await it.order.create(input);', ''],
    ['await it.save(input);', 'await it.update(input);'],
    ['if (!(await it.update(input))) return;', 'await it.audit(input);'],
    ['if (!it.allowRequest()) return;', 'it.recordSuccess();'],
    ['const work = await it.begin();', 'await work.commit();'],
    ['const user = await it.findById(input.id);', 'await user.save();'],
    ["if (!it.isReady) throw new Error('not ready');", 'it.last = input.id;'],
  ])('is no lock in `%s … %s`', (before, after) => {
    expect(isReported(before, after)).toBe(true);
  });

  it.each([
    ['const leave = await it.enter();', 'leave();'],
    ['const ticket = await it.enter();', 'ticket.leave();'],
    ['using ticket = await it.enter();', ''],
    ['await it.enter();', 'it.leave();'],
    ['const turn = await it.enter(input.id);', 'it.release(turn);'],
    ["await it.table('producers').forUpdate().first();", ''],
    [
      "await it.collection('locks').insertOne({ _id: 1 });",
      "await it.collection('locks').deleteOne({ _id: 1 });",
    ],
    ["await it.query('SELECT pg_advisory_lock(7)');", ''],
    ["if (it.isBusy) throw new Error('busy'); it.isBusy = true;", 'it.isBusy = false;'],
  ])('is a lock in `%s … %s`', (before, after) => {
    expect(isReported(before, after)).toBe(false);
  });
});

it.each([
  ['status = Status.Busy;', false],
  ['', true],
])('takes a flag with the values of an imported enum for a lock: `%s`', (write, isReported) => {
  const project = new TestProject({
    'status.ts': 'export enum Status { Idle, Busy }',
    'main.ts': `${PUBLISHER}
      import { Status } from './status';
      let status = Status.Idle;
      ${route(`if (status === Status.Busy) return; ${write} await publish(input); ${write.replace('Busy', 'Idle')}`)}`,
  });

  expect(project.lint('main.ts').includes('no-concurrent-transactions')).toBe(isReported);
});

it.each([
  ['if (!it.enter()) return;', 'it.leave();', false],
  ["if (!it.tryStart('orders')) return;", "it.finish('orders');", false],
  ["if (!(await it.claim('orders'))) return;", "await it.complete('orders');", false],
  [
    "const { rowCount } = await it.query('UPDATE jobs SET running = true WHERE NOT running'); if (!rowCount) return;",
    "await it.query('UPDATE jobs SET running = false');",
    false,
  ],
  ["if (!(await it.claim('orders'))) return;", '', true],
  ["if (!(await it.save('orders'))) return;", "await it.update('orders');", true],
  ["if (await it.update('orders')) console.log('updated');", "await it.update('orders');", true],
])("judges a timer's claim in `%s … %s`", (before, after, isReported) => {
  const project = new TestProject({
    'store.ts': `${MADE} export { it };`,
    'main.ts': `${PUBLISHER}
      import { it } from './store';
      setInterval(async () => { ${before} try { await publish('tick'); } finally { ${after} } }, 1000);`,
  });

  expect(project.lint('main.ts').includes('no-concurrent-transactions')).toBe(isReported);
});

it.each([
  ['claimed.payload', true],
  ['{ run: claimed.id, rows: await it.findAll() }', false],
])('takes a claim for a lock unless it is the only source of `%s`', (value, isReported) => {
  const project = new TestProject({
    'main.ts': `${PUBLISHER} ${MADE}
      setInterval(async () => {
        const claimed = await it.claim('orders');
        if (!claimed) return;
        try { await publish(JSON.stringify(${value})); } finally { await it.complete(claimed.id); }
      }, 1000);`,
  });

  expect(project.lint('main.ts').includes('no-concurrent-transactions')).toBe(isReported);
});
