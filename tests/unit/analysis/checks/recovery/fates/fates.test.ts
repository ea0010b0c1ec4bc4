import { describe, expect, it } from 'vitest';
import { lint } from '../../../../../harness/lint.ts';
import { ABORT, HERE, KAFKAJS } from '../../../../../harness/twins.ts';

const SET_UP = `import express from 'express';
import pLimit from 'p-limit';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const create = () => kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
let producer = create();
async function renew() {
  await producer.disconnect();
  producer = create();
}`;

/** How `publish` is called, and how its handler ends. */
const CALLERS = {
  route: [
    `const limit = pLimit(1);
    express().post('/orders', async (request, response) => {
      await limit(() => publish(request.body));
      response.end();
    });`,
    'throw error;',
  ],
  loop: ['for await (const line of process.stdin) await publish(line);', ''],
  export: ['export { publish };', ''],
};

type Design = readonly [state: string, before: string, inHandler: string];

const program = ([state, before, inHandler]: Design, [caller, end]: string[]) => `${SET_UP}
${state}
async function publish(value) {
  ${before}
  await producer.connect();
  let tx;
  try {
    tx = await producer.transaction();
    await tx.send({ topic: 'orders', messages: [{ value }] });
    await tx.commit();
  } catch (error) {
    console.error(error);
    if (tx?.isActive()) await tx.abort().catch(console.warn);
    ${inHandler}
    ${end}
  }
}
${caller}`;

const rulesFor = (code: string) => [...new Set(lint(code, 'service.ts').map(({ rule }) => rule))];

/** The callers with which a design is reported. */
const reportedWith = (design: Design) =>
  Object.entries(CALLERS).flatMap(([name, caller]) =>
    rulesFor(program(design, caller)).length > 0 ? name : [],
  );

describe('a failure leaves a record that the next call reads', () => {
  it.each<[string, Design]>([
    [
      'a generation',
      [
        'let epoch = 0, current = 0;',
        'if (current !== epoch) { await renew(); current = epoch; }',
        'epoch += 1;',
      ],
    ],
    [
      'a generation in a field',
      [
        'const state = { epoch: 0, current: 0 };',
        'if (state.current < state.epoch) { await renew(); state.current = state.epoch; }',
        'state.epoch = state.epoch + 1;',
      ],
    ],
    [
      'a version that is cleared',
      [
        'let built = 1, wanted = 1; process.on("SIGHUP", () => wanted++);',
        'if (built !== wanted) { await renew(); built = wanted; }',
        'built = null;',
      ],
    ],
    ['a count', ['let failures = 0;', 'if (failures >= 1) { await renew(); failures = 0; }', 'failures++;']],
    [
      'a count that is added up',
      ['let failures = 0;', 'if (failures > 0) { await renew(); failures = 0; }', 'failures = failures + 1;'],
    ],
    [
      'a count with a limit on the renewals',
      [
        'let epoch = 0, current = 0;',
        'if (current !== epoch) { if (epoch > 5) process.exit(1); await renew(); current = epoch; }',
        'epoch++;',
      ],
    ],
    [
      'a deadline',
      [
        'let validUntil = new Date(0);',
        'if (new Date() > validUntil) { await renew(); validUntil = new Date(Date.now() + 60_000); }',
        'validUntil = new Date(0);',
      ],
    ],
    [
      'two times',
      [
        'let failedAt = 0, createdAt = 1;',
        'if (failedAt > createdAt) { await renew(); createdAt = performance.now(); }',
        'failedAt = performance.now();',
      ],
    ],
    [
      'a pause before the renewal',
      [
        'let failedAt;',
        'if (failedAt !== undefined) { if (Date.now() - failedAt < 500) return; await renew(); failedAt = undefined; }',
        'failedAt = Date.now();',
      ],
    ],
    [
      'a set of broken producers',
      ['const broken = new WeakSet();', 'if (broken.has(producer)) await renew();', 'broken.add(producer);'],
    ],
    [
      'a list of broken producers',
      ['const broken = [];', 'if (broken.includes(producer)) await renew();', 'broken.push(producer);'],
    ],
    [
      'an abort signal',
      [
        'let life = new AbortController();',
        'const { signal } = life; if (signal.aborted) { await renew(); life = new AbortController(); }',
        'life.abort();',
      ],
    ],
    [
      "a library's object",
      [
        "import { BehaviorSubject } from 'rxjs'; const health = new BehaviorSubject('up');",
        "if (health.getValue() === 'down') { await renew(); health.next('up'); }",
        "health.next('down');",
      ],
    ],
    [
      'a test in a function that is not executed',
      [
        'let failures = 0; async function isHealthy() { return failures === 0; }',
        'if (!(await isHealthy())) { await renew(); failures = 0; }',
        'failures++;',
      ],
    ],
    [
      'a test in the handler itself',
      [
        'let epoch = 0, current = 0;',
        '',
        'epoch++; if (current !== epoch) { await renew(); current = epoch; }',
      ],
    ],
  ])('%s is a recovery', (_name, design) => {
    expect(reportedWith(design)).toEqual([]);
  });

  it.each<[string, Design]>([
    ['an exit after five failures', ['let failures = 0;', '', 'if (++failures >= 5) process.exit(1);']],
    [
      'a renewal after a configured number',
      [
        'let failures = 0; const limit_ = Number(process.env.LIMIT);',
        'if (failures > limit_) { await renew(); failures = 0; }',
        'failures++;',
      ],
    ],
    ['a budget that is counted down', ['let budget = 5;', 'if (budget <= 0) process.exit(1);', 'budget--;']],
    [
      'a limit behind another test',
      ['let failures = 0;', 'if (failures > 0) { if (failures === 3) await renew(); }', 'failures++;'],
    ],
    [
      'an exit after a minute of failures',
      [
        'let since = 0;',
        'if (since && Date.now() - since > 60_000) process.exit(1);',
        'since ||= Date.now();',
      ],
    ],
    ['a delay', ['let failures = 0;', 'if (failures > 0) await sleep(failures * 100);', 'failures++;']],
    ['a cool-down', ['let until = 0;', 'if (Date.now() < until) return;', 'until = Date.now() + 500;']],
    [
      'a rotation that ignores the failure',
      [
        'let until = 0, failures = 0;',
        'if (Date.now() > until) { await renew(); until = Date.now() + 60_000; }',
        'failures++;',
      ],
    ],
    [
      'a generation that only connects again',
      [
        'let epoch = 0, current = 0;',
        'if (current !== epoch) { await producer.connect(); current = epoch; }',
        'epoch++;',
      ],
    ],
  ])('%s is none', (_name, design) => {
    expect(reportedWith(design)).toEqual(Object.keys(CALLERS));
  });
});

const TRANSACT = `${SET_UP}
async function transact(value, current = producer) {
  await current.connect();
  const tx = await current.transaction();
  await tx.send({ topic: 'orders', messages: [{ value }] }).catch(async (error) => {
    await tx.abort().catch(console.warn);
    throw error;
  });
  await tx.commit();
}`;

const REUSE = ['no-defunct-producer-reuse'];
const SWALLOWED = ['require-application-recoverable-path'];

describe('a failure stops the program', () => {
  const looping = (loop: string, stop: string) => `${TRANSACT}
    const controller = new AbortController();
    const failed = new Set();
    ${loop} {
      await transact(String(process.uptime())).catch((error) => { console.error(error); process.exitCode = 1; ${stop} });
    }`;

  it.each([
    ['while (!controller.signal.aborted)', 'controller.abort();'],
    ['for await (const _ of ticks({ signal: controller.signal }))', 'controller.abort();'],
    ['while (!failed.has(producer))', 'failed.add(producer);'],
  ])('%s ends after %s', (loop, stop) => {
    expect(rulesFor(looping(loop, stop))).toEqual([]);
    expect(rulesFor(looping(loop, ''))).toEqual(REUSE);
  });

  it.each([
    ['const controller = new AbortController();', 'controller'],
    ['', 'job.controller'],
  ])('a loop goes on after one job is cancelled: %s %s', (declaration, controller) => {
    const code = `${TRANSACT}
      export async function work(jobs) {
        for (const job of jobs) {
          ${declaration}
          try { await transact(await download(job, ${controller}.signal)); }
          catch (error) { ${controller}.abort(); console.error(error); }
        }
      }`;

    expect(rulesFor(code)).not.toEqual([]);
  });

  const guardedBy = (guard: string, record = 'failures++;') => `${TRANSACT}
    let failures = 0, failure = null;
    setInterval(async () => {
      ${guard}
      await transact('tick').catch((error) => { console.error(error); ${record} });
    }, 300_000);`;

  it.each([
    ['if (failures > 0) return;', 'failures++;'],
    ['if (failure) return;', 'failure ??= error;'],
  ])('%s holds back the later calls', (guard, record) => {
    expect(rulesFor(guardedBy(guard, record))).toEqual([]);
  });

  it('without such a test, the later calls get the producer', () => {
    expect(rulesFor(guardedBy(''))).toEqual(SWALLOWED);
  });

  const responding = (listener: string) => `${TRANSACT}
    const limit = pLimit(1);
    express().post('/orders', async (request, response) => {
      try {
        await limit(() => transact(request.body));
      } catch {
        response.once('finish', ${listener});
      }
      response.end();
    });`;

  it('a listener that the handler adds is executed', () => {
    // The producer is recovered, but the route responds as it does after a commit.
    expect(rulesFor(responding('() => process.exit(1)'))).toEqual([]);
    expect(lint(responding('renew'), 'service.ts', 'recommended')).toMatchObject([
      { rule: 'no-ignored-failure' },
    ]);
    expect(rulesFor(responding("() => console.log('sent')"))).toEqual(SWALLOWED);
  });
});

describe('a transaction that is not aborted', () => {
  const leaving = (state: string, before: string, inHandler: string) => `${SET_UP}
    ${state}
    export async function publish(value) {
      ${before}
      await producer.connect();
      const tx = await producer.transaction();
      try {
        await tx.send({ topic: 'orders', messages: [{ value }] });
        await tx.commit();
      } catch (error) {
        ${inHandler}
        throw error;
      }
    }`;

  it.each<Design>([
    [
      "import { EventEmitter } from 'node:events'; const bus = new EventEmitter().on('failed', renew);",
      '',
      "bus.emit('failed');",
    ],
    ['let isBroken = false;', 'if (isBroken) { await renew(); isBroken = false; }', 'isBroken = true;'],
  ])('is ended by the recovery in %s', (...design) => {
    expect(rulesFor(leaving(...design))).toEqual([]);
  });

  it('stays open if nothing reads the flag', () => {
    expect(rulesFor(leaving('let isBroken = false;', '', 'isBroken = true;'))).toEqual([
      'require-transaction-end',
    ]);
  });
});

describe('an abort after a failed commit', () => {
  const exiting = (abort: string) => `${SET_UP}
    async function main() {
      await producer.connect();
      const tx = await producer.transaction();
      try {
        await tx.send({ topic: 'orders', messages: [{ value: 'one' }] });
        await tx.commit();
      } catch (error) {
        ${abort}
        throw error;
      }
    }
    main().catch(() => process.exit(1));`;

  it('is accepted before an exit, and gets a warning if it is not guarded', () => {
    expect(rulesFor(exiting('await tx.abort().catch(console.warn);'))).toEqual([]);
    expect(rulesFor(exiting('try { await tx.abort(); } catch {}'))).toEqual([]);
    expect(rulesFor(exiting('await tx.abort();'))).toEqual(['no-unguarded-abort']);
  });
});

describe('the engine does not guess', () => {
  const withStatus = (inHandler: string) => `import { promisify } from 'node:util';
    import Kafka from 'node-rdkafka';
    const create = () => new Kafka.Producer({ 'transactional.id': 'meters' });
    let producer = create();
    const call = (name, ...args) => promisify(producer[name].bind(producer))(...args);
    async function publish(value) {
      try {
        if (!producer.isConnected()) {
          producer = create();
          await call('connect', {});
          await call('initTransactions');
        }
        await call('beginTransaction');
        producer.produce('readings', null, value);
        await call('commitTransaction');
      } catch (error) {
        ${inHandler}
        throw error;
      }
    }
    setInterval(() => publish(Buffer.from('x')).catch(console.error), 300_000);`;

  it('a producer is connected until it is disconnected, whatever has failed', () => {
    expect(rulesFor(withStatus("if (producer.isConnected()) await call('disconnect');"))).toEqual([]);
    expect(rulesFor(withStatus(''))).toEqual([
      'require-transaction-end',
      'require-application-recoverable-path',
    ]);
  });

  const pooled = (options: string) => `${TRANSACT}
    import { createPool } from 'generic-pool';
    const failed = new Set();
    const pool = createPool({ create, destroy: (old) => old.disconnect(), validate: (old) => !failed.has(old) }, ${options});
    express().post('/orders', async (request, response) => {
      const lent = await pool.acquire();
      await transact(request.body, lent).catch(() => { failed.add(lent); response.status(503); });
      await pool.release(lent);
      response.end();
    });`;

  it("a pool's size and validation count", () => {
    expect(rulesFor(pooled('{ testOnReturn: true }'))).toEqual(REUSE);
    expect(rulesFor(pooled('{ testOnBorrow: true }'))).toEqual([]);
    expect(
      rulesFor(pooled('{ testOnBorrow: true }').replace('!failed.has(old)', 'failed.has(old) ? null : true')),
    ).toEqual(REUSE);
    expect(rulesFor(pooled('{ testOnBorrow: true, max: 4 }'))).toEqual(['no-concurrent-transactions']);
    expect(rulesFor(pooled('{ max: 1 }'))).toEqual(REUSE);
  });

  const inParallel = (state: string, chosen: string) => `${TRANSACT}
    const createFor = (key) => kafka.producer({ transactionalId: 'orders-' + key, idempotent: true, maxInFlightRequests: 1 });
    class Lane { readonly producer: import('kafkajs').Producer; constructor(key) { this.producer = createFor(key); } }
    export async function load(pages: string[]) {
      ${state}
      await Promise.all(pages.map((page, index) => transact(page, ${chosen})));
    }`;

  it.each([
    ['const all = pages.map(createFor);', 'all[index]'],
    ['const all = Array.from(pages, createFor);', 'all.at(index)'],
    ['const all = new Map(pages.map((page) => [page, createFor(page)]));', 'all.get(page)'],
    ['const all = {}; for (const page of pages) all[page] = createFor(page);', 'all[page]'],
    ['const all: Record<string, Lane> = {};', '(all[page] ??= new Lane(page)).producer'],
    ['const all: Lane[] = globalThis.lanes;', 'all[index].producer'],
  ])('after %s, %s is not one shared producer', (state, chosen) => {
    expect(rulesFor(inParallel(state, chosen))).toEqual([]);
  });

  it('a field of one instance is one shared producer', () => {
    expect(rulesFor(inParallel('const lane: Lane = new Lane(0);', 'lane.producer'))).toEqual([
      'no-concurrent-transactions',
    ]);
  });

  const byTenant = (cleanUp: string) => `${TRANSACT}
    const producers = {};
    async function publish(tenant) {
      producers[tenant] ??= kafka.producer({ transactionalId: tenant, idempotent: true, maxInFlightRequests: 1 });
      await transact('usage', producers[tenant]).catch((error) => { ${cleanUp} throw error; });
    }
    const limit = pLimit(1);
    express().post('/:tenant', (request) => limit(() => publish(request.params.tenant)));`;

  it('a loop over an object sees the entries with computed keys', () => {
    expect(
      rulesFor(byTenant('for (const [key] of Object.entries(producers)) delete producers[key];')),
    ).toEqual([]);
    expect(rulesFor(byTenant('for (const key of Object.keys(producers)) delete producers[key];'))).toEqual(
      [],
    );
    expect(rulesFor(byTenant('for (const [key] of Object.entries(producers)) console.log(key);'))).toEqual(
      REUSE,
    );
  });

  const restarting = (source: string) => `${TRANSACT}
    function* read(queue) { while (queue.length > 0) yield queue.shift(); }
    export async function run(queue) {
      for (let attempt = 1; ; attempt++) {
        try {
          for (const value of ${source}) await transact(value);
          return;
        } catch (error) {
          await renew();
          if (attempt === 3) throw error;
        }
      }
    }`;

  it('a second call of a generator may yield other records', () => {
    expect(rulesFor(restarting('read(queue)'))).toEqual([]);
    expect(rulesFor(restarting('queue'))).toEqual(['no-replay-after-commit']);
  });
});

it.each([
  [
    'a generator yields a producer for each attempt',
    'for await (const own of producers()) for (const line of queue.splice(0, 1))',
    [],
  ],
  [
    'every attempt gets the same producer',
    'const own = producer; for await (const line of process.stdin)',
    ['require-application-recoverable-path'],
  ],
])('judges an error that is only logged if %s', (_, loop, rules) => {
  const code = `${SET_UP}
    async function* producers() {
      for (;;) { const next = create(); try { yield next; } finally { await next.disconnect(); } }
    }
    const queue = process.argv.slice(2);
    await producer.connect();
    ${loop} {
      let tx;
      try {
        tx = await own.transaction();
        await tx.send({ topic: 'orders', messages: [{ value: line }] });
        await tx.commit();
      } catch (error) {
        console.error(error);
        if (tx?.isActive()) await tx.abort().catch(console.warn);
      }
    }`;

  expect(lint(code, 'a.js').map(({ rule }) => rule)).toEqual(rules);
});

// Whether the loop goes on is uncertain, so the next call's use of the producer is uncertain too.
it('does not count an uncertain use of the failed producer in the next call as a recovery', () => {
  const code = `${KAFKAJS}
    import { fulfil, log } from '@acme/orders';
    const producer = make();
    async function park(order) {
      const tx = await producer.transaction();
      try {
        await tx.send({ topic: 'parked', messages: [{ value: order }] });
        await tx.commit().catch((error) => console.error(error)); ${HERE}
      } catch (error) {
        ${ABORT}
        throw error;
      }
    }
    export async function handle(order, policy) {
      const limit = policy.parks ? 1 : policy.retries + 1;
      for (let attempt = 1; attempt <= limit; attempt++) {
        const problem = await fulfil(order);
        if (!problem) return;
        log.errors.push(problem);
        if (policy.parks) await park(order);
      }
    }`;
  const line = code.split('\n').findIndex((text) => text.includes(HERE)) + 1;

  expect(lint(code, 'a.js')).toMatchObject([{ rule: 'require-application-recoverable-path', line }]);
});
