import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

const SESSION = `class Session {
  own = make();
  renew() { this.own = make(); }
  transaction() { return this.own.transaction(); }
  send(m) { return this.own.send(m); }
}`;

describe('a send beside a transaction, where one place makes several producers', () => {
  const program = (sender: string, ofModule: string, local = ''): string => `${KAFKAJS}
    async function connected() { const made = make(); await made.connect(); return made; }
    ${ofModule}
    export async function run(m) {
      ${local}
      const tx = await main.transaction();
      try { await ${sender}.send(m); await tx.send(m); } catch (error) { await undo(tx); throw error; }
      await tx.commit();
    }`;
  const MADE = [
    ['const [main, audit] = [make(), make()];'],
    ['', 'const main = await connected(), audit = await connected();'],
    [
      'let main, audit; export async function start() { main = await connected(); audit = await connected(); }',
    ],
    [`${SESSION} const main = new Session(), audit = new Session();`],
    [SESSION, 'const main = new Session(), audit = new Session();'],
  ];

  itLeavesAlone(
    program,
    MADE.map((made) => ['audit', ...made]),
  );
  itReports('no-operation-outside-transaction', program, [
    ...MADE.map((made) => ['main', ...made]),
    [
      'audit',
      `class Session { constructor() { this.own = producer; } transaction() { return this.own.transaction(); } send(m) { return this.own.send(m); } }`,
      'const main = new Session(), audit = new Session();',
    ],
    [
      'audit',
      'let kept; const shared = () => (kept ??= make()); const get = () => shared();',
      'const main = get(), audit = get();',
    ],
  ]);
});

describe('one of several instances whose producer has failed', () => {
  const program = (remedy: string): string => `${KAFKAJS} ${SESSION}
    let main = new Session();
    const audit = new Session();
    export async function run(m) {
      for (let attempt = 0; ; attempt++) {
        const tx = await main.transaction();
        try { await tx.send(m); } catch (error) { await undo(tx); if (attempt > 2) throw error; ${remedy} continue; }
        return tx.commit();
      }
    }`;

  itLeavesAlone(program, [['main.renew();'], ['main = new Session();']]);
  itReports('no-futile-retry', program, [['']]);
});

describe('one call that begins two transactions', () => {
  const program = (second: string): string => `${KAFKAJS}
    const other = make();
    const open = (one) => one.transaction();
    export async function run() {
      const first = await open(producer);
      const second = await open(${second}).catch(() => process.exit(1));
      await first.commit().catch(() => process.exit(1));
      await second.commit();
    }`;

  itLeavesAlone(program, [['other']]);
  itReports('require-transaction-end', program, [['producer']]);
});

const WRITER = `async put(m) {
  const tx = await this.own.transaction();
  try { await tx.send(m); } catch (error) { await undo(tx); throw error; }
  await tx.commit();
}`;

describe('a dead letter that another instance writes', () => {
  const program = (second: string, declarations: string, parameters = ''): string => `${KAFKAJS}
    import type { Producer } from 'kafkajs';
    ${declarations}
    export async function run(m, ${parameters}) {
      try { await orders.put(m); } catch (error) { await ${second}.put({ m, error }); throw error; }
    }`;
  const GIVEN = `class Writer { constructor(private own: Producer) {} ${WRITER} }`;
  const MADE = [
    [`${GIVEN} const orders = new Writer(make()), dead = new Writer(make());`],
    [GIVEN, 'orders: Writer, dead: Writer'],
    [
      `class Writer { own = make(); ${WRITER} } class Orders extends Writer {} class Dead extends Writer {}
      const orders = new Orders(), dead = new Dead();`,
    ],
  ];

  itLeavesAlone(
    program,
    MADE.map((made) => ['dead', ...made]),
  );
  itReports('no-defunct-producer-reuse', program, [
    ...MADE.map((made) => ['orders', ...made]),
    ['dead', `${GIVEN} const orders = new Writer(producer), dead = new Writer(producer);`],
  ]);
});

describe('a loop over things that have a producer each', () => {
  const program = (each: string, made: string, names = 'library.names'): string => `${KAFKAJS}
    class Writer { own = make(); ${WRITER} }
    const only = new Writer();
    const targets = ${names}.map((name) => ${made});
    export async function run(m) {
      const errors = [];
      for (const target of targets) try { await ${each}.put(m); } catch (error) { errors.push(error); }
      if (errors.length > 0) throw new AggregateError(errors);
    }`;

  itLeavesAlone(program, [
    ['target', 'new Writer()'],
    ['target', 'new Writer()', `['a', 'b']`],
    ['target.writer', '({ name, writer: new Writer() })'],
    ['target', `({ own: make(), ${WRITER} })`],
  ]);
  itReports('no-futile-retry', program, [['only', 'name']]);
});

describe('producers that a collection has under several keys', () => {
  const program = (declarations: string, main: string, sender: string): string => `${KAFKAJS}
    ${declarations}
    export async function run(m, from, to) {
      const tx = await (${main}).transaction();
      try { await (${sender}).send(m); await tx.send(m); } catch (error) { await undo(tx); throw error; }
      await tx.commit();
    }`;
  const CACHE = 'const cache = new Map();';
  const LOOK_UP = 'if (!cache.has(id)) cache.set(id, make()); return cache.get(id);';
  const KEPT = [
    [`${CACHE} function get(id) { ${LOOK_UP} }`, `get('a')`, `get('b')`],
    [`${CACHE} function get(id) { ${LOOK_UP} }`, 'get(from)', 'get(to)'],
    [`${CACHE} function get({ id }) { ${LOOK_UP} }`, `get({ id: 'a' })`, `get({ id: 'b' })`],
    ['const all = {}; const get = (id) => (all[id] ??= make());', `get('a')`, `get('b')`],
    ['const get = _.memoize((id) => make());', `get('a')`, `get('b')`],
    [`${CACHE} cache.set('a', make()); cache.set('b', make());`, `cache.get('a')`, `cache.get('b')`],
    ['const all = library.names.map(make);', 'all[0]', 'all[1]'],
    ['const all = library.names.map(make);', 'all[from]', 'all[to]'],
    [`const [a, b] = ['a', 'b'].map(make);`, 'a', 'b'],
  ] as const;

  itLeavesAlone(
    program,
    KEPT.map((kept) => [...kept]),
  );
  itReports('no-operation-outside-transaction', program, [
    ...KEPT.map(([declarations, main]) => [declarations, main, main]),
    ['const get = (reason) => { console.info(reason); return producer; };', `get('a')`, `get('b')`],
  ]);
});

describe('a transaction of a producer under a key', () => {
  const program = (remedy: string): string => `${KAFKAJS}
    const cache = new Map();
    function get(id) { if (!cache.has(id)) cache.set(id, make()); return cache.get(id); }
    export const audit = () => get('audit').connect();
    export async function run(m) {
      const tx = await get('orders').transaction();
      try { await tx.send(m); } catch (error) { ${remedy} throw error; }
      await tx.commit();
    }`;

  itLeavesAlone(program, [[`await cache.get('orders').disconnect();`]]);
  itReports('require-transaction-end', program, [['']]);
});

describe('instances that one static method makes', () => {
  const program = (own: string, second: string, where: string): string => {
    const made = `const orders = await Writer.create(), dead = await Writer.create();`;
    return `${KAFKAJS}
      class Writer { constructor(own) { this.own = own; } static async create() { const own = ${own}; return new Writer(own); } ${WRITER} }
      ${where === 'in the module' ? made : ''}
      export async function run(m) {
        ${where === 'in the module' ? '' : made}
        try { await orders.put(m); } catch (error) { await ${second}.put({ m, error }); throw error; }
      }`;
  };

  for (const where of ['in the module', 'in the function']) {
    itLeavesAlone(program, [['make()', 'dead', where]]);
    itReports('no-defunct-producer-reuse', program, [
      ['make()', 'orders', where],
      ['producer', 'dead', where],
    ]);
  }
});

describe('a list of open transactions', () => {
  const program = (of: string): string => `${KAFKAJS}
    export async function run(m, names) {
      const open = [];
      try {
        for (const topic of names) { const tx = await ${of}.transaction(); open.push(tx); await tx.send({ topic, m }); }
      } catch (error) { await Promise.allSettled(open.map((tx) => tx.abort())); throw error; }
      for (const tx of open) await tx.commit();
    }`;

  itLeavesAlone(program, [['make()']]);
  itReports('require-transaction-end', program, [['producer']]);
});

describe('a producer under a key that has failed', () => {
  const program = (remedy: string): string => `${KAFKAJS}
    const all = new Map([['orders', make()]]);
    export async function open(key) {
      for (let attempt = 0; ; attempt++)
        try { return await all.get(key).transaction(); } catch (error) { if (attempt > 2) throw error; ${remedy} }
    }`;

  itLeavesAlone(program, [
    [`all.set(key, kafka.producer({ transactionalId: key, idempotent: true, maxInFlightRequests: 1 }));`],
  ]);
  itReports('no-futile-retry', program, [['']]);
});
