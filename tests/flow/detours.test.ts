import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, itLeavesAlone, itReports } from './variations.js';

describe('a producer that comes by a detour', () => {
  const program = (caller: string): string => `${KAFKAJS}
    async function open(client) {
      await client.connect();
      return client;
    }
    async function wrong(p, m) {
      const tx = await p.transaction();
      try {
        await tx.send(m);
        await tx.commit();
      } catch (e) {
        await undo(tx);
        throw e;
      }
    }
    ${caller}`;

  itReports('no-abort-after-commit', program, [
    [
      `export async function run(m) {
        /** @type {import('kafkajs').Producer} */ const p = await library.open();
        await wrong(p, m);
      }`,
    ],
    [
      `/** @returns {Promise<import('kafkajs').Producer>} */ async function get() {
        return library.resolve('producer');
      }
      export const run = async (m) => wrong(await get(), m);`,
    ],
    [
      `export async function main() {
        const [p, c] = await Promise.all([open(make()), open(kafka.consumer({ groupId: 'g' }))]);
        await c.run({ eachMessage: (m) => wrong(p, m) });
      }`,
    ],
    [
      `export async function main(app) {
        const [p] = await Promise.all([open(make()), open(library.db)]);
        app.post('/', (m) => wrong(p, m));
      }`,
    ],
    ['export const run = (m, p = producer) => wrong(p, m);'],
    ['export const run = (m, { p = producer } = {}) => wrong(p, m);'],
    ['export const run = (m, create = make) => wrong(create(), m);'],
    ['export default { start() { this.p = make(); }, run(m) { return wrong(this.p, m); } };'],
    [
      `const state = { p: null };
      export function start() {
        state.p = make();
      }
      export const run = (m) => wrong(state.p, m);`,
    ],
    ['const get = _.once(make); export const run = (m) => wrong(get(), m);'],
    ['export const run = (m) => wrong((globalThis.p ??= make()), m);'],
    [
      `let p;
      export async function start() {
        [p] = await Promise.all([open(make())]);
      }
      export const run = (m) => wrong(p, m);`,
    ],
    ['let p; export function start() { ({ p } = { p: make() }); } export const run = (m) => wrong(p, m);'],
    [
      `let p;
      export async function start() {
        p = await open(make());
        await open(library.db);
      }
      export const run = (m) => wrong(p, m);`,
    ],
    [
      `const ready = producer.connect().then(() => producer);
      export const run = async (m) => wrong(await ready, m);`,
    ],
    [
      `export class S {
        ready = producer.connect().then(() => producer);
        async run(m) {
          await wrong(await this.ready, m);
        }
      }`,
    ],
  ]);
});

describe('a table of promisified methods', () => {
  const program = (declarations: string, construction = '', calls = ''): string => `${RDKAFKA}
    ${declarations}
    export class Relay {
      constructor() {
        ${construction}
      }
      async run() {
        await ${calls}.begin();
        await ${calls}.commit().catch(console.error);
      }
    }`;

  itReports('require-application-recoverable-path', program, [
    [
      '',
      `const bound = (name) => promisify(producer[name].bind(producer));
      this.calls = { begin: bound('beginTransaction'), commit: bound('commitTransaction') };`,
      'this.calls',
    ],
    [
      `const [b, c] = ['beginTransaction', 'commitTransaction'].map((name) =>
        promisify(producer[name].bind(producer)),
      );
      const calls = () => ({ begin: b, commit: c });`,
      '',
      'calls()',
    ],
  ]);
});

describe('something else that comes the same way', () => {
  const program = (caller: string): string => `${KAFKAJS}
    async function store(p, m) {
      const tx = await p.transaction();
      try {
        await tx.send(m);
        await tx.commit();
      } catch (e) {
        await tx.abort();
        throw e;
      }
    }
    ${caller}`;

  itLeavesAlone(program, [
    [
      `export function start(state) {
        state.p = make();
      }
      export const run = (state, m) => store(state.p, m);`,
    ],
    [
      `export const a = {
        start() {
          this.p = make();
        },
      };
      export const b = {
        run(m) {
          return store(this.p, m);
        },
      };`,
    ],
    [
      `const open = async (client) => client;
      let p, db;
      export async function start() {
        [p, db] = await Promise.all([open(make()), open(library.db)]);
      }
      export const run = (m) => store(db, m);`,
    ],
  ]);
});

describe('one producer under two names', () => {
  const program = (relay: string): string => `${RDKAFKA}
    import type { Producer } from 'node-rdkafka';
    ${relay}`;

  itReports('no-commit-after-failed-send', program, [
    [
      `export class Relay {
        constructor(private readonly own: Producer) {
          this.begin = promisify(own.beginTransaction.bind(own));
          this.commit = promisify(own.commitTransaction.bind(own));
        }
        async run(row) {
          await this.begin();
          try {
            this.own.produce('t', null, row);
          } catch (e) {
            console.error(e);
          }
          await this.commit();
        }
      }`,
    ],
    [
      `export function relayOf(own: Producer) {
        const [open, end] = ['beginTransaction', 'commitTransaction'].map((name) =>
          promisify(own[name].bind(own)),
        );
        return async (row) => {
          await open();
          try {
            own.produce('t', null, row);
          } catch (e) {
            console.error(e);
          }
          await end();
        };
      }`,
    ],
  ]);
});

describe('a producer that is known by a declaration alone', () => {
  const work = (producer: string): string => `{
    const tx = await ${producer}.transaction();
    try {
      await tx.send(m);
      await tx.commit();
    } catch (e) {
      await tx.abort().catch(console.warn);
      throw e;
    }
  }`;
  const programs = (type: string): string[][] =>
    [
      `export abstract class A { abstract readonly p: ${type}; async run(m) ${work('this.p')} }`,
      `export abstract class A { abstract get p(): ${type}; async run(m) ${work('this.p')} }`,
      `export abstract class A { abstract open(): Promise<${type}>; async run(m) ${work('(await this.open())')} }`,
      `export async function run(this: { p: ${type} }, m) ${work('this.p')}`,
      `type Run = (p: ${type}, m: unknown) => unknown; export const run: Run = async (p, m) => ${work('p')}`,
      `export async function run(container, m) ${work(`container.get<${type}>('P')`)}`,
    ].map((program) => [program]);
  const program = (text: string): string =>
    `import type { Producer } from 'kafkajs'; import type { Knex } from 'knex'; ${text}`;

  itReports('no-abort-after-commit', program, [
    ...programs('Producer'),
    [
      `import { createRequire } from 'node:module';
      const { Kafka } = createRequire(import.meta.url)('kafkajs');
      const p = new Kafka({}).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
      export async function run(m) ${work('p')}`,
    ],
  ]);
  itLeavesAlone(program, programs('Knex'));
});
