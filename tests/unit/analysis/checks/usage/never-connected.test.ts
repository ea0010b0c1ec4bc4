import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { reportCount } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, transaction } from '../../../../harness/twins.ts';

describe('a producer that nothing connects', () => {
  const gateway = (members: string, mark = ''): string => `${KAFKAJS}
import { createClient } from 'redis';
export class Gateway {
  private readonly producer = make();
  ${members}
  async publish(messages) { ${transaction(undefined, 'this.producer').replace('\n', ` ${mark}\n`)} }
}`;
  const besides = (name: string, field: string) =>
    [
      name,
      gateway(`${field} async start() { await this.other.connect(); }`.replaceAll('other', name), HERE),
      gateway(
        `${field} async start() { await this.other.connect(); await this.producer.connect(); }`.replaceAll(
          'other',
          name,
        ),
      ),
    ] as const;
  const lazy = (body: string, more = '', mark = ''): string => `${KAFKAJS}
export class Gateway {
  private producer;
  private admin = kafka.admin();
  async start() { await this.admin.connect(); }
  ${more.includes('public') ? 'public' : 'private'} async get() { if (!this.producer) { this.producer = make(); ${body} } return this.producer; }
  ${more.replace('public', '')}
  async publish(messages) { ${transaction(`await tx.send({ topic: 't', messages }); ${mark}`, '(await this.get())')} }
}`;
  const route = (connect: string, mark = ''): string => `${KAFKAJS}
import express from 'express';
const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 }), consumer = kafka.consumer({ groupId: 'g' });
await consumer.connect(); ${connect}
express().post('/', async ({ body: messages }) => { ${transaction().replace('\n', ` ${mark}\n`)} });`;

  itTellsApart(
    'valid-operation-order',
    [
      besides('admin', 'private other = kafka.admin();'),
      besides('consumer', 'constructor(private other) {}'),
      besides('plainProducer', 'private other = kafka.producer();'),
      besides('redisClient', 'private other = createClient();'),
      ['one that is created on first use', lazy('', '', HERE), lazy('await this.producer.connect();')],
      [
        'one that no other method passes on',
        lazy('', '', HERE),
        lazy('', 'async open() { await connectAll([await this.get()]); }'),
      ],
      [
        'one that a function of the module creates on first use',
        `${KAFKAJS} let producer;
        export async function publish(messages) { producer ??= make(); ${transaction(`await tx.send({ topic: 't', messages }); ${HERE}`)} }`,
        `${KAFKAJS} let producer;
        export async function publish(messages) { producer ??= make(); await producer.connect(); ${transaction()} }`,
      ],
      ['one of a route, beside a consumer', route('', HERE), route('await producer.connect();')],
    ],
    ['no-concurrent-transactions', 'no-defunct-producer-reuse'],
  );

  it.each([
    [
      'in a loop over all clients',
      gateway(
        'private admin = kafka.admin(); async start() { for (const client of [this.admin, this.producer]) await client.connect(); }',
      ),
    ],
    [
      'through a getter',
      gateway('get client() { return this.producer; } async start() { await this.client.connect(); }'),
    ],
    [
      'after its lazy creation, in another method',
      lazy('', 'async open() { await (await this.get()).connect(); }'),
    ],
    ['by the callers of the method that creates it', lazy('', 'public')],
    [
      'by the users of a CommonJS module',
      `${KAFKAJS} let producer; const getProducer = () => (producer ??= make());
      async function publish(messages) { ${transaction(undefined, 'getProducer()')} }
      module.exports = { getProducer, publish };`,
    ],
    [
      'by the importers of the function that creates it',
      `${KAFKAJS} let producer; export const getProducer = () => (producer ??= make());
      export async function publish(messages) { ${transaction(undefined, 'getProducer()')} }`,
    ],
  ])('accepts one that may be connected %s', (_, code) => {
    expect(lint(code, 'program.ts')).toEqual([]);
  });

  it('names the call on which the report stands', () => {
    expect(
      [gateway(''), lazy('')].flatMap((code) =>
        lint(code, 'program.ts').map(({ line, message }) => [line, message]),
      ),
    ).toEqual([
      [8, '`transaction()` is called before the producer is connected. Wait for `connect()` first.'],
      [11, '`send()` is called before the producer is connected. Wait for `connect()` first.'],
    ]);
  });
});

const ORDER = 'valid-operation-order';

it.each([
  ['private producer = make();', 1],
  ['private producer; constructor() { this.producer = make(); }', 1],
  ['producer = make();', 0],
  ['protected producer = make();', 0],
  ['private producer = make(); start() { return this.producer.connect(); }', 0],
  ['private producer = make(); get client() { return this.producer; }', 0],
  [
    'private producer; constructor(life) { const made = make(); life.manage(made); this.producer = made; }',
    0,
  ],
])('reports a producer only if nothing can connect it: %s', (members, count) => {
  expect(
    reportCount(
      ORDER,
      `${KAFKAJS}
export class Feed { ${members} async add(messages) { ${transaction(undefined, 'this.producer')} } }`,
    ),
  ).toBe(count);
});
