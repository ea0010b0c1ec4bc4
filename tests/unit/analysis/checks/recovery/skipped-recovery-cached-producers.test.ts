/* Recoveries whose parts are in different statements, calls or files. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { TestProject } from '../../../../harness/linted-project.js';
import { ABORT, HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const FENCED = "error.type === 'INVALID_PRODUCER_EPOCH'";
const CLOSE = 'await current.disconnect();';

describe('a cached producer', () => {
  const publisher = (get: string) => (inHandler: string) => `${KAFKAJS}
const open = async () => { const made = make(); await made.connect(); return made; };
export class Publisher {
  cached;
  isStale = true;
  byKey = new Map();
  async publish(messages, key) {
    ${get}
    try {
      ${transaction(undefined, 'current')}
    } catch (error) { ${HERE}
      ${inHandler}
      throw error;
    }
  }
}`;
  const field = publisher('const current = (this.cached ??= await open());');
  const promise = publisher('const current = await (this.cached ??= open());');
  const map = publisher(
    'if (!this.byKey.has(key)) this.byKey.set(key, await open()); const current = this.byKey.get(key);',
  );
  const flag = publisher(
    'if (this.isStale) { this.cached = await open(); this.isStale = false; } const current = this.cached;',
  );
  const CLEAR = 'this.cached = undefined;';

  itTellsApart('require-application-recoverable-path', [
    twins(
      'one that is closed, then cleared if fenced',
      field,
      `${CLOSE} if (${FENCED}) ${CLEAR}`,
      CLOSE + CLEAR,
    ),
    twins('a promise that is cleared if fenced', promise, `if (${FENCED}) ${CLEAR} ${CLOSE}`, CLEAR + CLOSE),
    twins(
      'an entry of a map',
      (test) => map(`${CLOSE} ${test} this.byKey.delete(key);`),
      `if (${FENCED})`,
      '',
    ),
    twins(
      'the same result on both paths',
      (end) => field(`${CLOSE} if (${FENCED}) { ${CLEAR} ${end} } return 500;`),
      '',
      'return 503;',
    ),
    twins('a flag that is assigned a test', (value) => flag(`this.isStale = ${value};`), FENCED, 'true'),
    twins(
      'a flag after a close',
      (test) => flag(`${CLOSE} ${test} this.isStale = true;`),
      `if (${FENCED})`,
      '',
    ),
    twins(
      'a throw on both paths',
      (end) => field(`${CLOSE} if (${FENCED}) { ${CLEAR} ${end} }`),
      '',
      'return false;',
    ),
    twins(
      'no exit for the other errors',
      (other) => field(`${CLOSE} if (${FENCED}) ${CLEAR} ${other}`),
      '',
      'else process.exitCode = 1;',
    ),
  ]);

  it('reports the handler, and not the caller that gets its error as a value', () => {
    const project = new TestProject({
      'publisher.js': field(`if (${FENCED}) ${CLEAR} return { error };`),
      'route.js': `import { Publisher } from './publisher.js';
const publisher = new Publisher();
export async function POST(body) { return new Response(null, { status: (await publisher.publish(body))?.error ? 503 : 200 }); }`,
    });

    expect(project.lint('publisher.js')).toEqual(['require-application-recoverable-path']);
    expect(project.lint('route.js')).toEqual([]);
  });
});

describe('a guarded abort after a commit, and a close', () => {
  const script = (status: string) => `${KAFKAJS}
export async function seed(messages, response) {
  const producer = make();
  await producer.connect();
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); await tx.commit(); }
  catch (error) { ${ABORT} ${status} } ${HERE}
  finally { await producer.disconnect(); }
}`;

  itTellsApart('no-abort-after-commit', [
    twins('no exit code', script, '', 'process.exitCode = 1;'),
    twins('no status', script, 'return false;', "return 'failed';"),
    twins('no response', script, 'console.error(error);', 'response.sendStatus(503);'),
  ]);
});

describe('a consumer after an abort', () => {
  itTellsApart('require-rewind-after-abort', [
    twins(
      'a new producer at the next record, instead of an exit',
      (recover) => `${KAFKAJS}
let producer = make(), failures = 0;
const exit = () => process.exit(1);
await kafka.consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage({ message, topics }) {
  if (failures > 0) ${recover};
  await producer.connect();
  const tx = await producer.transaction().catch(exit);
  try { await tx.send({ topic: 't', messages: [await enrich(message)] }); await tx.sendOffsets({ consumerGroupId: 'g', topics }); }
  catch { ${ABORT} failures++; return; } ${HERE}
  await tx.commit().catch(exit);
} });`,
      'producer = make()',
      'exit()',
    ),
    twins(
      "no seek on a wrapper's consumer",
      (method) => `import { consumer, producer } from 'company-kafka';
for await (const record of consumer) {
  await producer.beginTransaction();
  try { await producer.send(record); await producer.sendOffsetsToTransaction(record.next, 'g'); await producer.commitTransaction(); }
  catch (error) { ${HERE}
    if (error.name !== 'TransactionAbortableException') throw error;
    await producer.abortTransaction();
    consumer.${method}(record.partition, record.offset);
  }
}`,
      'position',
      'seek',
    ),
  ]);

  itTellsApart(
    'require-application-recoverable-path',
    [
      twins(
        'a stream of records that is not destroyed',
        (stop) => `import { Consumer, Producer } from '@platformatic/kafka';
const producer = new Producer(settings);
const stream = await new Consumer(settings).consume(options);
for await (const message of stream) {
  try { const tx = await producer.beginTransaction(); await tx.send({ messages: [message] }); await tx.commit(); }
  catch (error) { ${stop}(error); } ${HERE}
}`,
        'console.error',
        'stream.destroy',
      ),
    ],
    ['require-transaction-end', 'require-matching-offsets'],
  );
});

describe('a retry helper for the commit and the abort', () => {
  itTellsApart(
    'no-abortable-handling-around-abort',
    [
      twins(
        'one that retries an abortable error, instead of rethrowing it',
        (action) => `async function again(call) {
  for (let left = 3; ; left--) {
    try { return await call(); } catch (error) {
      const isOver = error.name === 'TransactionAbortableException' || left < 0; ${HERE}
      if (isOver) ${action};
      if (error.name !== 'TimeoutException' || left === 0) throw error;
    }
  }
}
export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (error) { await again(() => producer.abortTransaction()).catch(console.warn); throw error; }
  await again(() => producer.commitTransaction());
}`,
        'continue',
        'throw error',
      ),
    ],
    ['no-futile-retry', 'valid-operation-order'],
  );
});

describe('in other files', () => {
  const route = (before: string, body: string) => `import express from 'express';
${before}
express().post('/', async ({ body: messages }, response) => { ${body} response.end(); });`;
  const reuses = (files: Record<string, string>) =>
    new TestProject(files).lint('app.js').includes('no-defunct-producer-reuse');

  it.each([
    ['exit', false],
    ['console.warn', true],
  ])('judges an imported abort whose failure goes to %s', (handler, isReported) => {
    const publisher = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
await producer.connect();
const exit = () => process.exit(1);
export async function publish(messages) {
  await producer.transaction().catch(exit);
  try { await producer.send({ topic: 't', messages }); } catch (error) { await producer.abort().catch(${handler}); throw error; }
  await producer.commit().catch(exit);
}`;
    const app = route("import { publish } from './publisher.js';", 'await publish(messages);');

    expect(reuses({ 'publisher.js': publisher, 'app.js': app })).toBe(isReported);
  });

  it.each([
    ['kafka', false],
    ['disk', true],
  ])('reads `health.%s` in the next call', (field, isReported) => {
    const health =
      "export const health = { kafka: 'up', disk: 'up' }; export function markDown() { health.kafka = 'down'; }";
    const app = route(
      `${KAFKAJS} import { health, markDown } from './health.js'; const producer = make(); await producer.connect();`,
      `if (health.${field} !== 'up') return; try { ${transaction()} } catch (error) { markDown(); throw error; }`,
    );

    expect(reuses({ 'health.js': health, 'app.js': app })).toBe(isReported);
  });
});

it.each([
  ["error.name === 'KafkaJSProtocolError'", ['require-application-recoverable-path']],
  ["error.name !== 'KafkaJSProtocolError'", []],
])('knows that a closed producer raises no protocol error: %s', (test, rules) => {
  const code = `${KAFKAJS} let cached;
export async function handler(messages) {
  if (!cached) { cached = make(); await cached.connect(); }
  const producer = cached;
  try { ${transaction()} return { status: 202 }; }
  catch (error) { if (${test}) cached = undefined; await producer.disconnect(); return { status: 503 }; }
}`;

  expect(lint(code, 'handler.js').map(({ rule }) => rule)).toEqual(rules);
});
