/* No fix turns an outage into lost records. Each withheld program has a twin that gets its suggestion. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { offersOf, SEND_ONCE } from '../../../harness/offered.ts';
import { project } from '../../../harness/temporary-project.ts';

const DROPS =
  'none: A handler drops the failure and goes on, so the fix could lose the failed records: first make it rethrow, exit or send them again.';
const REUSES =
  'none: This client can lose its next record after a failed send and an abort, so first replace the producer or exit after that failure.';
const DISCARDS =
  'none: The transaction is then aborted, which would discard this record: send it after the abort, in a transaction of its own.';
const ABORTS = /^editor: Abort the transaction (?:before leaving|if anything fails)/;

/** For each client, the creation of `producer`, and the calls of a transaction that sends `row`. */
const CLIENTS = {
  kafkajs: {
    packageName: 'kafkajs',
    head: `import { Kafka } from 'kafkajs';
      const create = () => new Kafka({}).producer({ transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 });`,
    begin: 'const tx = await producer.transaction();',
    send: "await tx.send({ topic: 'out', messages: [row] });",
    commit: 'await tx.commit();',
  },
  confluent: {
    packageName: '@confluentinc/kafka-javascript',
    head: `import { KafkaJS } from '@confluentinc/kafka-javascript';
      const create = () => new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`,
    begin: 'const tx = await producer.transaction();',
    send: "await tx.send({ topic: 'out', messages: [row] });",
    commit: 'await tx.commit();',
  },
  platformatic: {
    packageName: '@platformatic/kafka',
    head: `import { Producer } from '@platformatic/kafka';
      const create = () => new Producer({ transactionalId: 'a', idempotent: true, producerId: -1n, producerEpoch: -1 });`,
    begin: 'const tx = await producer.beginTransaction();',
    send: 'await tx.send({ messages: [row] });',
    commit: 'await tx.commit();',
  },
  java: {
    packageName: 'java-kafka',
    head: `import { KafkaProducer } from 'java-kafka';
      const create = () => new KafkaProducer({ 'transactional.id': 'a' });`,
    begin: 'await producer.beginTransaction();',
    send: 'await producer.send(row);',
    commit: 'await producer.commitTransaction();',
  },
};
type Client = keyof typeof CLIENTS;

/** What a rule offers in `publish.js`, whose function `publish` is imported by `main.js`. */
function summaryOf(rule: RegExp, client: Client, body: string, main = ''): string | undefined {
  const { packageName, head, begin, send, commit } = CLIENTS[client];
  const text = body.replaceAll('BEGIN', begin).replaceAll('SEND', send).replaceAll('COMMIT', commit);
  const code = `import { db } from 'db';\n${head}\nlet producer = create();\n${text}`;
  const cwd = project({
    'package.json': JSON.stringify({ private: true, dependencies: { [packageName]: '*', express: '5' } }),
    'publish.js': code,
    'main.js':
      main &&
      `import { db } from 'db'; import express from 'express'; import { publish } from './publish.js';\n${main}`,
  });
  return offersOf(code, path.join(cwd, 'publish.js'), rule, cwd)[0]?.summary;
}

const relay = (handler: string, work = 'await publish(row);'): string =>
  `for (const row of await db.afterCursor()) {
    try {\n${work}\nawait db.saveCursor(row.id); } catch (error) { ${handler} }
  }`;
const LOGS = 'console.error(error);';
const RETHROWS = 'console.error(error); throw error;';

describe('an added abort', () => {
  const RULE = /require-transaction-end/;
  const PUBLISH = 'export async function publish(row) {\nBEGIN\nSEND\nCOMMIT\n}';

  it.each(['kafkajs', 'confluent', 'platformatic'] as const)(
    'is withheld if a loop of its file only logs the failure: %s',
    (client) => {
      const relaying = (handler: string): string =>
        `export async function relay() { ${relay(handler, 'BEGIN\nSEND\nCOMMIT')} }`;

      expect(summaryOf(RULE, client, relaying(LOGS))).toBe(DROPS);
      expect(summaryOf(RULE, client, relaying(RETHROWS))).toMatch(ABORTS);
    },
  );

  it.each(['kafkajs', 'confluent', 'platformatic'] as const)(
    'is withheld if a loop in another file only logs the failure: %s',
    (client) => {
      expect(summaryOf(RULE, client, PUBLISH, relay(LOGS))).toBe(DROPS);
      expect(summaryOf(RULE, client, PUBLISH, `export async function run() { ${relay(RETHROWS)} }`)).toMatch(
        ABORTS,
      );
    },
  );

  it('is withheld if a consumer only logs the failure', () => {
    const consuming = (handler: string): string =>
      `await new KafkaJS.Kafka().consumer({ 'group.id': 'g' }).run({ async eachMessage({ message: row }) {
        try {\nBEGIN\nSEND\nCOMMIT\n} catch (error) { ${handler} }
      } });`;

    expect(summaryOf(RULE, 'confluent', consuming(LOGS))).toBe(DROPS);
    expect(summaryOf(RULE, 'confluent', consuming(RETHROWS))).toMatch(ABORTS);
  });

  it("is withheld if a loop skips a row after the application's own error", () => {
    const enriching = (exit: string): string => `export async function relay(rows) {
      for (const row of rows) {
        BEGIN
        try { row.customer = await db.customerOf(row); } catch (error) { console.error(error); ${exit} }
        try { SEND } catch (error) { await tx.abort().catch(console.error); throw error; }
        COMMIT
      }
    }`;

    expect(summaryOf(RULE, 'confluent', enriching('continue;'))).toBe(DROPS);
    expect(summaryOf(RULE, 'confluent', enriching('throw error;'))).toMatch(ABORTS);
  });

  const ROUTE = "express().post('/', async (req, res) => { await publish(req.body); res.sendStatus(202); });";

  it.each(['kafkajs', 'platformatic'] as const)(
    'is withheld if a route uses the producer again: %s',
    (client) => {
      expect(summaryOf(RULE, client, PUBLISH, ROUTE)).toBe(REUSES);
      expect(summaryOf(RULE, client, PUBLISH)).toMatch(ABORTS);
    },
  );

  it('is withheld in a route if librdkafka may have an unacknowledged record at the abort', () => {
    const several = PUBLISH.replace('SEND', "await tx.send({ topic: 'out', messages: row.lines });");

    expect(summaryOf(RULE, 'confluent', several, ROUTE)).toBe(REUSES);
    expect(summaryOf(RULE, 'confluent', several)).toMatch(ABORTS);
  });

  it('is withheld if a loop only logs the failure, although a limit drops some of its paths', () => {
    const checking = PUBLISH.replace('SEND', "if (!(await db.isReady(row))) throw new Error('early');\nSEND");

    expect(summaryOf(RULE, 'kafkajs', checking, relay(LOGS))).toBe(DROPS);
  });

  it('is suggested in a route if the producer survives an abort', () => {
    expect(summaryOf(RULE, 'confluent', PUBLISH, ROUTE)).toMatch(ABORTS);
  });
});

it('withholds a wider recovery if a caller then passes the failed row', () => {
  const publish = `export async function publish(row) {
    BEGIN
    try { SEND COMMIT } catch (error) {
      if (error.name === 'ProducerFencedException') { await producer.close(); producer = create(); await producer.initTransactions(); }
      throw error;
    }
  }`;

  expect(summaryOf(/recoverable-path/, 'java', publish, relay(LOGS))).toBe(DROPS);
  expect(summaryOf(/recoverable-path/, 'java', publish, relay(RETHROWS))).toMatch(/^editor: Use the branch/);
});

it('withholds a corrected error check if its branch drops the failure', () => {
  const publish = (branch: string): string => `export async function publish(row) {
    BEGIN
    try { SEND } catch (error) {
      await tx.abort().catch(console.error);
      if (error.name === 'KafkaJsNumberOfRetriesExceeded') ${branch}
      throw error;
    }
    COMMIT
  }`;

  expect(summaryOf(/dead-error/, 'kafkajs', publish('return;'))).toMatch(/^editor: Remove the check/);
  expect(summaryOf(/dead-error/, 'kafkajs', publish(LOGS))).toMatch(/^editor: Replace with/);
});

describe('the removal of a resend', () => {
  const publishing = (handler: string, test = ''): string => `export async function publish(row) {
    const producer = create();
    try {
      await producer.connect();
      BEGIN
      try { SEND } catch (error) { ${test} SEND }
      COMMIT
    } catch (error) { ${handler} } finally { await producer.disconnect(); }
  }`;

  it.each(['kafkajs', 'confluent'] as const)('is withheld if the failure is only logged: %s', (client) => {
    expect(summaryOf(/send-retry/, client, publishing(LOGS))).toBe(DROPS);
    expect(summaryOf(/send-retry/, client, publishing(RETHROWS))).toBe(SEND_ONCE);
  });

  it('is withheld behind a check that only a wrapper can make true', () => {
    const lent = (handler: string): string =>
      publishing(handler, "if (error.code !== 'ETIMEDOUT') throw error;").replace(
        'BEGIN',
        'db.limit(producer); $&',
      );

    expect(summaryOf(/send-retry/, 'kafkajs', lent(LOGS))).toBe(DROPS);
    expect(summaryOf(/send-retry/, 'kafkajs', lent(RETHROWS))).toMatch(/^editor: Remove the check/);
  });

  it.each([
    "import Koa from 'koa'; new Koa().use(async (ctx) => { try { await publish(ctx.query); } catch { ctx.status = 503; } });",
    `import { NextResponse } from 'next/server';
    export async function POST(request) {
      try { await publish(await request.json()); return NextResponse.json({ ok: true }); }
      catch { return NextResponse.json({ ok: false }, { status: 503 }); }
    }`,
    `export async function handler({ Records: [record] }) {
      try { await publish(record); return { batchItemFailures: [] }; }
      catch { return { batchItemFailures: [{ itemIdentifier: record.messageId }] }; }
    }`,
  ])('is suggested if a route answers with an error: %#', (route) => {
    expect(summaryOf(/send-retry/, 'kafkajs', publishing(RETHROWS), route)).toBe(SEND_ONCE);
  });
});

it('withholds the removal of a resend if a route logs the failure, and answers as after a success', () => {
  const publish = `export async function publish(row) {
    BEGIN
    try { try { SEND } catch { SEND } COMMIT } catch (error) { producer = create(); throw error; }
  }`;
  const route = `export async function POST(request) {
    try { await publish(await request.json()); } catch (error) { console.error(error); }
    return Response.json({ ok: true });
  }`;

  expect(summaryOf(/send-retry/, 'kafkajs', publish, route)).toBe(DROPS);
  expect(summaryOf(/send-retry/, 'kafkajs', publish)).toBe(SEND_ONCE);
});

describe('a send beside an open transaction', () => {
  const OUTSIDE = "await producer.send({ topic: 'rejected', messages: [{ value: row.id }] });";
  const summaryWith = (work: string): string | undefined =>
    summaryOf(
      /outside-transaction/,
      'kafkajs',
      `export async function publish(row) {
        BEGIN
        try { ${work} SEND } catch (error) { await tx.abort().catch(console.error); throw error; }
        COMMIT
      }`,
    );

  it.each([
    ['an abort follows it', `if (!row.isValid) { ${OUTSIDE} await tx.abort(); return; }`],
    ['an abort may follow it', `${OUTSIDE} if (!row.isValid) { await tx.abort(); return; }`],
    ['a throw leads to an abort', `if (!row.isValid) { ${OUTSIDE} throw new Error('Invalid'); }`],
  ])('is not moved into it if %s', (_, work) => {
    expect(summaryWith(work)).toBe(DISCARDS);
  });

  it('is moved into it if only a failure leads to the abort', () => {
    expect(summaryWith(`${OUTSIDE} await db.note(row);`)).toBe('editor: Send through `tx`.');
  });
});
