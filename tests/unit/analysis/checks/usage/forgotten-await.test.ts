import { describe, expect, it } from 'vitest';
import { TestProject, type Files } from '../../../../harness/linted-project.ts';
import { afterFirstOffer } from '../../../../harness/offered.ts';
import { CALLERS, CLOSE, onDemand, PUBLISHERS, QUEUES } from '../../../../harness/service-parts.ts';
import { apart, reportsOn } from '../../../../harness/split-service.ts';

const FLOATING = ['main.js no-floating-transaction-call'];
const QUEUE = QUEUES['the queue of the recipes'];
const route = CALLERS['a route'];

const service = (caller: string, queue = QUEUE, publisher = PUBLISHERS.replacing) =>
  apart({ 'publisher.js': publisher, 'queue.js': queue, 'main.js': caller });

describe.each(Object.entries(QUEUES))('behind %s', (_, queue) => {
  it.each(Object.entries(CALLERS))('%s must await the publisher', (_, caller) => {
    expect(reportsOn(service(caller('publish(order);'), queue))).toEqual(FLOATING);
    expect(reportsOn(service(caller('await publish(order);'), queue))).toEqual([]);
  });
});

it("reports a call behind a mutex of the project's own", () => {
  const files = apart({
    'gate.js': `export class Gate {
      #last = Promise.resolve();
      pass(task) { const result = this.#last.then(task); this.#last = result.catch(() => {}); return result; }
    }`,
    'publisher.js': `${PUBLISHERS.replacing}
      const gate = new Gate();\nexport function publish(order) { return gate.pass(() => transact(order)); }`,
    'main.js': route('publish(order);'),
  });

  expect(reportsOn(files)).toEqual(FLOATING);
});

it.each([
  ['tells other code of the error', 'notify(error); throw error;'],
  ['throws another error', "throw Object.assign(new Error('Failed', { cause: error }), { status: 502 });"],
  ['exits', 'process.exit(1);'],
])('reports a call of a publisher that %s', (_, ending) => {
  const publisher = onDemand(`${CLOSE} producer = undefined; ${ending}`);

  expect(reportsOn(service(route('publish(order);'), QUEUE, publisher))).toEqual(FLOATING);
});

it.each([
  ['a `.catch()`', 'publish(order).catch((error) => saveForRetry(order, error));', PUBLISHERS.replacing],
  ['`void`, if the publisher exits', 'void publish(order);', PUBLISHERS.exiting],
  [
    'a publisher that keeps the records',
    'publish(order);',
    onDemand(`${CLOSE} producer = undefined; await saveForRetry(order, error);`),
  ],
])('accepts a call in the background with %s', (_, statement, publisher) => {
  expect(reportsOn(service(route(statement), QUEUE, publisher))).toEqual([]);
});

it.each([
  'void publish(order);',
  'order.lines.forEach(async (line) => { await publish(line); });',
  'order.lines.forEach((line) => publish(line));',
  'order.lines.map((line) => publish(line));',
])('reports `%s` behind a queue', (statement) => {
  expect(reportsOn(service(route(statement)))).toEqual(FLOATING);
});

it.each([
  [
    'leaves its response to that call',
    `import express from 'express';
    async function handle({ body }, response) { await publish(body); response.end(); }
    express().post('/orders', (request, response) => { handle(request, response); });`,
  ],
  [
    'only wakes a relay',
    `async function flush() { for (const row of await unsent()) await publish(row); }
    ${route('await insert(order); flush();')}`,
  ],
])('accepts a route that does not await a publisher which exits, and %s', (_, caller) => {
  expect(reportsOn(service(caller, QUEUE, PUBLISHERS.exiting))).toEqual([]);
});

describe.each(Object.entries({ 'with a queue': QUEUE, alone: 'export const publish = transact;' }))(
  'a task that is started in the background, %s',
  (_, queue) => {
    const reportsWith = (loop: string, start: string) =>
      reportsOn(
        service(`async function relay(signal) { ${loop} await publish(await take()); }\n${start}`, queue),
      );

    it.each([
      ['while (!signal.aborted)', 'async function main() { relay(stop.signal); listen(); }\nmain();'],
      ['for (;;)', 'export class Relay { async onModuleInit() { relay(); } }'],
      ['while (true)', 'async function main() { relay(); await listen(); }\nmain();'],
    ])('is not awaited if it loops with `%s`', (loop, start) => {
      expect(reportsWith(loop, start)).toEqual([]);
    });

    it.each([
      ['while (isOn())', 'async function main() { void relay(stop.signal); await listen(); }\nmain();'],
      ['for await (const tick of ticks)', 'database.connect().then(() => { relay(); });'],
    ])('needs a `.catch()` if `%s` may end with its input', (loop, start) => {
      const handled = start.replace(/relay\(.*?\)/, '$&.catch(() => process.exit(1))');

      expect(reportsWith(loop, start)).toEqual(FLOATING);
      expect(reportsWith(loop, handled)).toEqual([]);
    });

    it('must be awaited if it loops over a counter', () => {
      const start = 'export async function save() { relay(); }';

      expect(reportsWith('for (let page = 0; page < pages; page++)', start)).toEqual(FLOATING);
    });
  },
);

it.each([
  [
    'the lines of a file',
    `async function publishFile(path) { for await (const line of linesOf(path)) await publish(line); }
    async function main(path) { publishFile(path); await unlink(path); }
    await main(process.argv[2]);`,
  ],
  [
    'the pages of a query',
    `async function exportSince(since) {
      let page;
      do { page = await list(since, page?.next); await publish(page); } while (page.next);
    }
    export async function nightly() { exportSince(await lastSync()); await saveLastSync(new Date()); }`,
  ],
  [
    'the input of a serverless function',
    `async function publishAll(records) { while (records.length) await publish(records.shift()); }
    export async function handler(event) { publishAll(event.records); return { failures: [] }; }`,
  ],
  [
    'batches, until a flag that it sets',
    `async function drain() {
      let isDone = false;
      while (!isDone) { const batch = await take(); await publish(batch); isDone = batch.isLast; }
    }
    export async function stop() { drain(); await database.close(); }`,
  ],
  [
    'batches, until a `break`',
    `async function drain() { for (;;) { const batch = await take(); if (!batch) break; await publish(batch); } }
    export async function stop() { drain(); await database.close(); }`,
  ],
])('reports the dropped call of a loop over %s', (_, caller) => {
  expect(reportsOn(service(caller, 'export const publish = transact;'))).toEqual(FLOATING);
});

describe('an import of rows', () => {
  const reportsWith = (loop: string, statement: string) =>
    reportsOn(
      service(
        `async function publishAll(rows) { ${loop} await publish(await rows.next()); return rows.count; }
        async function main(rows) { ${statement} await markSent(rows); }
        await main(await query());`,
        'export const publish = transact;',
      ),
    );

  it.each(['const count = publishAll(rows);', 'void publishAll(rows);'])(
    'must not drop `%s`',
    (statement) => {
      expect(reportsWith('for await (const page of rows)', statement)).toEqual(FLOATING);
    },
  );

  // knownMiss: a field that the loop does not assign is taken for a flag that only other code changes.
  it.fails('must be awaited if a method of its input ends the loop', () => {
    expect(reportsWith('while (rows.hasMore)', 'publishAll(rows);')).toEqual(FLOATING);
  });
});

it('accepts an endless loop that a route starts', () => {
  const relay = 'async function relay() { while (state.isOn) await publish(await take()); }';

  expect(reportsOn(service(`${relay}\n${route('void relay();')}`))).toEqual([]);
});

// knownFalse: a function that calls itself is no loop, and a test that calls a function may end one.
it.fails.each([
  [
    'calls itself',
    `async function poll() { await publish(await take()); return poll(); }
    async function main() { void poll(); listen(); }
    await main();`,
  ],
  [
    'is started by a route, and tests its flag with a call',
    `async function relay() { while (isOn()) await publish(await take()); }
    ${route('void relay();')}`,
  ],
])('accepts a background task that %s', (_, caller) => {
  expect(reportsOn(service(caller))).toEqual([]);
});

it('accepts a timer that does not await a publisher which exits', () => {
  const timer = "setInterval(() => { publish({ id: 'beat' }); }, 1000);";

  expect(reportsOn(service(timer, QUEUE, PUBLISHERS.exiting))).toEqual([]);
});

it("reports a consumer's handler that does not await the transaction with its offsets", () => {
  const consumer = `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const kafka = new KafkaJS.Kafka({ 'bootstrap.servers': 'kafka:9092' });
    const producer = kafka.producer({ 'transactional.id': 'copy' });
    const consumer = kafka.consumer({ 'group.id': 'copy', 'enable.auto.commit': false });
    async function copy({ topic, partition, message }) {
      const tx = await producer.transaction();
      await tx.send({ topic: 'out', messages: [{ value: message.value }] });
      const offset = String(BigInt(message.offset) + 1n);
      await tx.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition, offset }] }] });
      await tx.commit();
    }
    await producer.connect();
    await consumer.run({ eachMessage: async (input) => { try { WAIT copy(input); } catch { process.exit(1); } } });`;

  expect(reportsOn({ 'main.js': consumer.replace('WAIT', '') })).toEqual(FLOATING);
  expect(reportsOn({ 'main.js': consumer.replace('WAIT', 'await') })).toEqual([]);
});

describe('one missing `await` gives one error', () => {
  it('in a relay whose publisher relies on its exit', () => {
    const publisher = PUBLISHERS.selective.replace(
      /try \{[^]*/,
      `try { await tx.send({ topic: 'orders', messages: [order] }); await tx.commit(); }
      catch (error) { await tx.abort().catch(console.error); throw error; } }`,
    );
    const relay = `async function main() { while (true) { const order = await take(); WAIT transact(order); await done(order); } }
      main().catch(() => process.exit(1));`;
    const reportsWith = (wait: string) =>
      reportsOn(apart({ 'publisher.js': publisher, 'main.js': relay.replace('WAIT', wait) }));

    expect(reportsWith('')).toEqual(FLOATING);
    expect(reportsWith('await')).toEqual([]);
  });

  it('for a promisified begin', () => {
    const code = `import Kafka from 'node-rdkafka';
      const producer = new Kafka.Producer({ 'transactional.id': 'orders' });
      const promised = (start) => new Promise((resolve, reject) => start((error) => (error ? reject(error) : resolve())));
      export async function publish(value) {
        try {
          promised((done) => producer.beginTransaction(done));
          producer.produce('orders', null, value);
          await promised((done) => producer.commitTransaction(done));
        } catch { process.exit(1); }
      }`;

    expect(reportsOn({ 'main.js': code })).toEqual(FLOATING);
  });
});

describe('the report', () => {
  const PROBLEM =
    'This drops the promise from `commit()` (publisher.js:10), so the code continues even if it fails.';
  const reportOn = (files: Files) => new TestProject(files).messages('main.js')[0];

  it('names the commit, and suggests an `await` that skips the response after a failure', () => {
    const files = service(route('publish(order);'));
    const report = reportOn(files);

    expect(report?.message).toBe(`${PROBLEM} Await it.`);
    expect(afterFirstOffer(String(files['main.js']), report)).toBe(
      service(route('await publish(order);'))['main.js'],
    );
  });

  it.each(['isBusy = false;', 'connection.release();'])('has no suggestion that would skip %s', (cleanUp) => {
    const report = reportOn(service(`let isBusy;\n${route(`publish(order); ${cleanUp}`)}`));

    expect(report).toMatchObject({ messageId: 'dropped' });
    expect(report?.suggestions).toBeUndefined();
  });

  it('has no suggestion for a loop that may never end', () => {
    const caller = `async function relay(ticks) { for await (const tick of ticks) await publish(await take()); }
      export async function start(ticks) { relay(ticks); await listen(); }`;
    const report = reportOn(service(caller));

    expect(report?.message).toBe(
      `${PROBLEM} Await it. If its loop must run in the background, add a \`.catch()\` that exits instead.`,
    );
    expect(report?.suggestions).toBeUndefined();
    expect(
      reportsOn(service(caller.replace('relay(ticks);', 'relay(ticks).catch(() => process.exit(1));'))),
    ).toEqual([]);
  });

  it('asks for a `catch` in a server that a rejection would end', () => {
    const manifest = JSON.stringify({ dependencies: { kafkajs: '^2.2.4', express: '^4.21.0' } });
    const report = reportOn({ ...service(route('publish(order);')), 'package.json': manifest });

    expect(report?.message).toBe(
      `${PROBLEM} Await it, and catch its error, which would otherwise end the process.`,
    );
    expect(report?.suggestions).toBeUndefined();
  });
});
