/* Shapes of ordinary services: each mistake gets one report, and each correct form gets none. */
import { describe, expect, it } from 'vitest';
import { ATOMICALLY, KAFKA_MODULE, TestProject } from '../../../harness/linted-project.js';

const lint = (text: string, file = 'a.js'): string[] => new TestProject({ [file]: text }).lint(file);

const SWALLOWED = 'require-application-recoverable-path';
const RDKAFKA = `import { promisify } from 'node:util'; import Kafka from 'node-rdkafka';
const producer = new Kafka.HighLevelProducer({ 'transactional.id': 'a' });
const [begin, commit, abort] = [promisify(producer.beginTransaction.bind(producer)),
  promisify(producer.commitTransaction.bind(producer)), promisify(producer.abortTransaction.bind(producer))];
export const start = () => producer.connect({}, () => producer.initTransactions(5000, (error) => error && process.exit(1)));`;
const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const create = () => new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`;

it('unknown work that gets the transaction can fail as a send does', () => {
  const swallowing = ATOMICALLY.replace('throw error;', 'console.warn(error); return;');

  expect(lint(`${KAFKA_MODULE} export ${swallowing}`)).toEqual([SWALLOWED]);
  expect(lint(`${KAFKA_MODULE} export ${ATOMICALLY}`)).toEqual([]);
});

describe.each([
  ['legacy', '(target, key, descriptor) => { const method = descriptor.value; descriptor.value = WRAPPER; }'],
  ['standard', '(method, context) => WRAPPER'],
])('a %s decorator of the project', (_, decorator) => {
  const service = (recovery: string): string => `import type { Transaction } from 'kafkajs';
    const decorated = ${decorator.replace('WRAPPER', `function (...args) { return method.apply(this, args)${recovery}; }`)};
    export class Log { @decorated async append(tx: Transaction, record) { await tx.send(record); } }`;

  it('is applied', () => {
    expect(lint(service('.catch(() => method.apply(this, args))'), 'a.ts')).toEqual([
      'no-transactional-send-retry',
    ]);
    expect(lint(service(''), 'a.ts')).toEqual([]);
  });
});

it("a test of a batch's size after a catch does not limit the attempts", () => {
  const loop = (exit: string): string => `${KAFKA_MODULE} ${ATOMICALLY}
    export async function relay(outbox) {
      for (;;) {
        const messages = await outbox.next();
        try { await atomically((tx) => tx.send({ topic: 't', messages })); } catch (error) { console.warn(error); }
        ${exit}
      }
    }`;

  expect(lint(loop('if (messages.length < 10) await outbox.wait();'))).toEqual([SWALLOWED]);
});

it('a loop whose bound can be 1 is not taken to run again', () => {
  const text = (bound: string): string => `${KAFKA_MODULE} ${ATOMICALLY}
    export async function route({ isOnce, retry }, record) {
      const attempts = ${bound};
      ${Array.from({ length: 9 }, (_, index) => `const v${index} = record.v${index} ? 'a' : 'b';`).join(' ')}
      for (let attempt = 1; attempt <= attempts; attempt++)
        if (isOnce) try { await atomically((tx) => tx.send(record)); break; } catch (error) { console.warn(error); }
      return [v0, v1, v2, v3, v4, v5, v6, v7, v8];
    }`;

  expect(lint(text('isOnce ? 1 : retry.count + 1'))).not.toContain('no-futile-retry');
  expect(lint(text('retry.count + 1'))).toContain('no-futile-retry');
});

it('options with defaults hide no transaction, and no random id', () => {
  const text = `import { Kafka } from 'kafkajs';
    export class Feed {
      constructor(options = {}) {
        this.options = { isAtomic: options.isAtomic ?? false };
        const transactionalId = this.options.isAtomic ? String(Math.random()) : undefined;
        this.producer = new Kafka({ brokers: [] }).producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
      }
      async publish(record) {
        if (!this.options.isAtomic) return;
        const tx = await this.producer.transaction();
        tx.send(record);
        await tx.commit();
      }
    }`;

  expect(lint(text)).toEqual(['valid-transactional-producer', 'no-floating-transaction-call']);
});

it('a failed connect is harmless if the producer was not cached yet', () => {
  const handler = (order: string): string => `${CONFLUENT} let cached;
    async function open() { if (!cached) { const producer = create(); ${order} } return cached; }
    export async function warmUp() { try { await open(); } catch (error) { console.warn(error); } }`;

  expect(lint(handler('await producer.connect(); cached = producer;'))).toEqual([]);
  expect(lint(handler('cached = producer; await producer.connect();'))).toEqual([SWALLOWED]);
});

describe('a classifier that commit and abort share', () => {
  const ending = (cancel: string): string => `${RDKAFKA}
    const kindOf = (error) => (error.isTxnRequiresAbort ? 'abortable' : error.isRetriable ? 'again' : 'fatal');
    export async function finish() { try { await commit(); } catch (error) { console.warn(kindOf(error)); throw error; } }
    export async function cancel() { ${cancel} }`;
  const REPORT = ['no-abortable-handling-around-abort'];

  it.each([
    ['only names the error', 'try { await abort(); } catch (e) { console.warn(kindOf(e)); throw e; }', []],
    [
      'resumes a time-out',
      "try { await abort(); } catch (e) { if (kindOf(e) !== 'again') throw e; await abort(); }",
      [],
    ],
    [
      'guards a second abort',
      "try { await abort(); } catch (e) { if (kindOf(e) !== 'abortable') throw e; await abort(); }",
      REPORT,
    ],
    [
      'keeps a loop going',
      "for (;;) try { return await abort(); } catch (e) { if (kindOf(e) !== 'abortable') throw e; }",
      REPORT,
    ],
  ])('that %s', (_, cancel, rules) => {
    expect(lint(ending(cancel))).toEqual(rules);
  });
});

describe('a counter that is counted down to zero before the commit', () => {
  it('of awaited sends', () => {
    const text = (test: string): string => `${KAFKA_MODULE}
      export async function publish(records) {
        const tx = await producer.transaction();
        let left = records.length;
        for (const record of records) try { await tx.send(record); left--; } catch (error) { console.warn(error); }
        if (${test}) return tx.commit();
        await tx.abort();
        throw new Error('Some records were not sent');
      }`;

    expect(lint(text('left === 0'))).not.toContain('no-commit-after-failed-send');
    expect(lint(text('records.length > 0'))).toContain('no-commit-after-failed-send');
  });

  it.each([
    'if (--left === 0) finish();',
    'left -= 1; if (left > 0) return; finish();',
    'if (!--left) finish();',
  ])('of delivery callbacks: %s', (count) => {
    const text = `${RDKAFKA}
        export function publish(values, done) {
          const finish = () => producer.commitTransaction(5000, done);
          producer.beginTransaction((error) => {
            if (error) return done(error);
            let left = values.length;
            for (const value of values)
              producer.produce('t', null, value, null, Date.now(), (failure) => {
                if (failure) return process.exit(1);
                ${count}
              });
          });
        }`;

    expect(lint(text)).toEqual([]);
  });

  const unawaited = (wait: string): string => `${KAFKA_MODULE}
    export async function publish(records) {
      const tx = await producer.transaction();
      let left = records.length;
      ${wait}
      await tx.commit();
    }`;

  it.each([
    `await new Promise((resolve, reject) => {
      for (const record of records) tx.send(record).then(() => --left === 0 && resolve(), reject);
    }).catch(() => process.exit(1));`,
    `for (const record of records) tx.send(record).then(() => left--, () => process.exit(1));
     while (left > 0) await new Promise((resolve) => setTimeout(resolve, 5));`,
  ])('of promises: %s', (wait) => {
    expect(lint(unawaited(wait))).toEqual(['no-parallel-sends']);
    expect(lint(unawaited(wait.replace(/--left|left--/, 'left')))).toContain('no-floating-transaction-call');
  });

  it.each(['if (--left === 0) await tx.commit();', 'left--; if (left <= 0) { await tx.commit(); }'])(
    'in the loop of the sends: %s',
    (count) => {
      const text = `${KAFKA_MODULE}
        export async function publish(records) {
          let left = records.length;
          const tx = await producer.transaction();
          for (const record of records) {
            await tx.send(record).catch(() => process.exit(1));
            ${count}
          }
        }`;

      expect(lint(text)).toEqual([]);
    },
  );
});

it('a librdkafka program that exits when its abort fails keeps no fenced producer', () => {
  const text = (onFailure: string): string => `${CONFLUENT} const producer = create();
    await producer.connect();
    const stop = () => process.exit(1);
    async function beat() {
      const tx = await producer.transaction().catch(stop);
      try { await tx.send({ topic: 't', messages: [{ value: 'a' }] }); }
      catch (error) { await tx.abort().catch(${onFailure}); throw error; }
      await tx.commit().catch(stop);
    }
    export async function run(ticks) { for await (const tick of ticks) await beat().catch(console.warn); }`;

  expect(lint(text('stop'))).toEqual([]);
  expect(lint(text('console.warn'))).toEqual(['require-application-recoverable-path']);
});

it('an abort loop with two calls gets one report', () => {
  const text = `import type { KafkaJS } from '@confluentinc/kafka-javascript';
    export async function cancel(tx: KafkaJS.Transaction) {
      let failure = await tx.abort().catch((error) => error);
      for (let round = 0; failure && round < 2; round++) failure = await tx.abort().catch((error) => error);
      return failure;
    }`;

  expect(lint(text, 'a.ts')).toEqual(['no-abortable-handling-around-abort']);
});

describe('a route', () => {
  const server = (router: string, setUp: string): string => `import createRouter from '${router}';
    ${KAFKA_MODULE.replace('export ', '')} ${setUp}
    createRouter().post('/', async ({ body }) => {
      try { const tx = await producer.transaction(); await tx.send(body); await tx.commit(); } catch { process.exit(1); }
    });`;

  it('of express-promise-router overlaps with itself', () => {
    expect(lint(server('express-promise-router', 'await producer.connect();'))).toEqual([
      'no-concurrent-transactions',
    ]);
  });

  it('is reported if nothing connects its producer', () => {
    expect(lint(server('express', ''))).toContain('valid-operation-order');
  });
});

it('a producer of an unknown fork is recognised by its sends', () => {
  const text = `${KAFKA_MODULE.replace('kafkajs', 'kafkajs-next')}
    export async function publish(messages) {
      const tx = await producer.transaction();
      await tx.send({ topic: 't', messages }).catch(console.warn);
      await tx.commit();
    }`;

  expect(lint(text)).toEqual(['no-commit-after-failed-send']);
});

it('a classifier that commit and abort share may ask for abortable errors when the resume is recursive', () => {
  const text = `${RDKAFKA}
    const verdictOn = (error) => (error.isTxnRequiresAbort ? 'abort' : error.isRetriable ? 'resume' : 'fatal');
    async function end(call, attempt) {
      try { await call(); } catch (error) {
        if (attempt < 3 && verdictOn(error) === 'resume') return end(call, attempt + 1);
        throw error;
      }
    }
    export const confirm = () => end(commit, 1);
    export const cancel = () => end(abort, 1);`;

  expect(lint(text)).toEqual([]);
});

it.each([
  'const calls = {}; for (const name of NAMES) calls[name] = promisify(producer[name]).bind(producer);',
  'const calls = {}; for (const name of NAMES) calls[name] = (...args) => promisify((done) => producer[name](...args, done))();',
  'const calls = {}; NAMES.forEach((name) => { calls[name] = promisify(producer[name].bind(producer)); });',
  'const calls = Object.fromEntries(NAMES.map((name) => [name, promisify(producer[name].bind(producer))]));',
])('each closure of a loop has its own variables: %s', (loop) => {
  const text = (handler: string): string => `${RDKAFKA}
    const NAMES = ['beginTransaction', 'produce', 'commitTransaction', 'abortTransaction']; ${loop}
    export async function write(value) {
      await calls.beginTransaction();
      try { await calls.produce('t', null, value, 'k', 0); } catch (error) { await calls.abortTransaction().catch(console.warn); throw error; }
      await calls.commitTransaction()${handler};
    }`;

  expect(lint(text(''))).toEqual([]);
  expect(lint(text('.catch(console.warn)'))).toEqual([SWALLOWED]);
});

it('a handler sees what is assigned after it was registered', () => {
  const text = `${KAFKA_MODULE} ${ATOMICALLY} import cron from 'node-cron';
    export async function start(cache, record) {
      let isReady = false;
      cron.schedule('* * * * *', async () => { if (isReady) await atomically((tx) => tx.send(record)); });
      await cache.fill();
      isReady = true;
    }`;

  expect(lint(text)).toEqual(['no-defunct-producer-reuse']);
});

it("a policy of cockatiel does not fail before it calls its function, whatever its caller's handlers", () => {
  const text = `${KAFKA_MODULE} import { timeout } from 'cockatiel';
    ${ATOMICALLY.replace('tx.commit()', 'timeout(500).execute(() => tx.commit())')}
    export async function place(record) { try { await atomically((tx) => tx.send(record)); } finally { console.log('done'); } }`;

  expect(lint(text)).toEqual([]);
});
