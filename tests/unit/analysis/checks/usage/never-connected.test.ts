import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.js';
import { TestProject } from '../../../../harness/linted-project.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

describe('a method that a transaction does not have', () => {
  const using = (work: string): string => `${KAFKAJS}
import { instrument, wrap } from 'tracing';
const producer = make();
export async function publish(messages) {
  ${transaction(work)}
}`;
  const SEND = "await tx.send({ topic: 't', messages });";

  itTellsApart('valid-transaction-call', [
    twins('an invented send', using, `await tx.publish({ topic: 't', messages }); ${HERE}`, SEND),
    twins('a second begin', using, `await tx.begin(); ${SEND} ${HERE}`, `await tx.begin?.(); ${SEND}`),
  ]);

  it.each([
    [
      'is assigned',
      using(`tx.publish = (record) => tx.send(record); await tx.publish({ topic: 't', messages });`),
    ],
    ['is copied onto it', using(`Object.assign(tx, { flush: async () => {} }); ${SEND} await tx.flush();`)],
    ['unknown code may have added', using(`instrument(tx); ${SEND} tx.annotate('sent');`)],
    ['is tested for', using(`${SEND} if (typeof tx.flush === 'function') await tx.flush();`)],
    ['every object has', using(`${SEND} tx.hasOwnProperty('id');`)],
    ['a wrapper may have', using(`${SEND} await tx.flush();`).replace('= make()', '= wrap(make())')],
    [
      'a producer that is only typed may have',
      `import type { Producer } from 'kafkajs';
      export async function publish(producer: Producer, messages) { ${transaction(`${SEND} await (tx as any).flush();`)} }`,
    ],
  ])('accepts one that %s', (_, code) => {
    expect(lint(code, 'program.ts')).toEqual([]);
  });

  it('names the methods to call, and offers no fix', () => {
    const [message, ...others] = messagesOf(using('await tx.publish(messages);'), 'program.js', 'all').filter(
      ({ ruleId }) => !ruleId?.endsWith('no-unrecovered-producer'),
    );

    expect(message?.message).toBe(
      'kafkajs has no `publish()` on this object. The transaction has already begun. Call `send()` to add records to it, and `commit()` or `abort()` to end it.',
    );
    expect([message?.fix, message?.suggestions, others]).toEqual([undefined, undefined, []]);
  });
});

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

describe('a transactional id in an object', () => {
  const idClass = (value: string, text = 'this.value'): string => `import { randomUUID } from 'node:crypto';
export class Id {
  createdAt = Date.now();
  constructor() { this.value = ${value}; }
  static create() { return new Id(); }
  toString() { return ${text}; }
  get text() { return ${text}; }
}`;
  const program = (id: string): string => `import { Kafka } from 'kafkajs';
const id = new Id();
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: ${id}, idempotent: true, maxInFlightRequests: 1 });
export async function publish(messages) { ${transaction()} }`;
  const reportsOn = (source: string, id: string): boolean[] =>
    [
      { 'app.js': `${source}\n${program(id)}` },
      { 'id.js': source, 'app.js': `import { Id } from './id.js';\n${program(id)}` },
    ].map((files) => new TestProject(files).lint('app.js').includes('valid-transactional-producer'));

  it.each([
    '`a-${id}`',
    "'a-' + new Id()",
    'String(id)',
    'id.toString()',
    'id.value',
    'id.text',
    '`${Id.create()}`',
  ])('follows %s into the class', (id) => {
    expect(reportsOn(idClass('randomUUID()'), id)).toEqual([true, true]);
    expect(reportsOn(idClass('process.env.POD_NAME'), id)).toEqual([false, false]);
  });

  it('accepts a random field that is not in the text', () => {
    expect(reportsOn(idClass('randomUUID()', "'orders'"), '`a-${id}`')).toEqual([false, false]);
  });

  it('accepts a random default that a method may replace', () => {
    const config = 'export class Id { name = crypto.randomUUID(); load(env) { this.name = env.ID; } }';

    expect(reportsOn(config, '(id.load(process.env), id.name)')).toEqual([false, false]);
  });

  it('accepts a random fallback', () => {
    expect(reportsOn(idClass('process.env.POD_NAME ?? randomUUID()'), '`a-${id}`')).toEqual([false, false]);
  });
});
