/* A recovery is judged by the producer that the next call or iteration gets. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { offersOf } from '../../../../harness/offered.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const CALLERS = {
  route: "express().post('/', async (req, res) => { await limit(() => publish(req.body)); res.end(); });",
  loop: 'export const failures = []; for await (const line of process.stdin) await publish(line).catch((e) => { failures.push(e); });',
};
const IMPORTS = `import express from 'express'; import pLimit from 'p-limit'; import { EventEmitter } from 'node:events';
const limit = pLimit(1), bus = new EventEmitter();`;
const HEAD = `${IMPORTS}
${KAFKAJS}
async function connected() { const made = make(); await made.connect(); return made; }
async function write(current, messages) { ${transaction(undefined, 'current')} }`;
const FENCED = "error.type === 'INVALID_PRODUCER_EPOCH'";
const DISCARD =
  'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.';

const messagesOf = (code: string): string[] =>
  lint(code, 'app.js').map(({ message }) => message.replace(/`\w+\(\)` \(line \d+\)/, 'CALL'));

describe.each(Object.entries(CALLERS))('in a %s', (_name, caller) => {
  const program = (handler: string, more = ''): string => `${HEAD}
let producer = await connected(); ${more}
async function publish(messages) {
  let current = producer;
  try { await write(current, messages); } catch (error) { ${handler} throw error; }
}
${caller}`;

  it.each([
    [
      'await current.disconnect();',
      `the producer is closed but kept, so this transaction gets the closed producer. ${DISCARD}`,
    ],
    [
      'await current.disconnect(); await current.connect();',
      `the same producer is connected again, which does not make it usable. ${DISCARD}`,
    ],
    [
      'current = await connected();',
      'this transaction still gets the old producer, because the recovery replaces it only in another variable. Clear the variable, field or cached promise from which this call gets the producer, and let the next transaction create a new one.',
    ],
    [
      'producer = make();',
      'this transaction gets a new producer that was never connected. In the error handler, only disconnect the old producer and clear its variable, because a `connect()` there fails during an outage. Create and connect the new one when the next transaction starts, inside its `try`.',
    ],
  ])('reports the half recovery %s', (handler, message) => {
    expect(messagesOf(program(handler))).toEqual([`After CALL fails, ${message}`]);
  });

  it.each([
    ['a connected replacement', 'await current.disconnect(); producer = await connected();', ''],
    [
      'a close that a health check sees',
      'await current.disconnect(); isHealthy = false;',
      'export let isHealthy = true;',
    ],
    [
      'a close that a library is told of',
      "await current.disconnect(); rmSync('/run/ready');",
      "import { rmSync } from 'node:fs';",
    ],
    [
      'a close with a listener',
      'await current.disconnect();',
      "producer.on('producer.disconnect', () => process.exit(1));",
    ],
    ['a close of an exported producer', 'await current.disconnect();', 'export { producer };'],
    [
      'a replacement in a timer',
      'await current.disconnect(); setTimeout(async () => { producer = await connected(); }, 9);',
      '',
    ],
    [
      'a replacement in a listener',
      "bus.emit('failed');",
      "bus.on('failed', async () => { producer = await connected(); });",
    ],
  ])('accepts %s', (_case, handler, more) => {
    expect(messagesOf(program(handler, more))).toEqual([]);
  });

  it('accepts a reconnect with node-rdkafka only if it initialises the producer again', () => {
    const reconnecting = (init: string): string => `${IMPORTS}
import Kafka from 'node-rdkafka'; import { promisify } from 'node:util';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });
const run = (method) => promisify(producer[method].bind(producer))(null);
await run('connect'); await run('initTransactions');
async function publish(value) {
  try { await promisify(producer.beginTransaction.bind(producer))(); producer.produce('t', null, value); await run('commitTransaction'); }
  catch (error) { await run('disconnect'); await run('connect'); ${init} throw error; }
}
${caller}`;

    expect(messagesOf(reconnecting("await run('initTransactions');"))).toEqual([]);
    expect(messagesOf(reconnecting(''))).toEqual([expect.stringContaining('connected again')]);
  });

  it("accepts librdkafka's abort as the test for a fatal error, if its failure replaces the producer", () => {
    const probing = (onFailure: string): string => `${IMPORTS}
import { KafkaJS } from '@confluentinc/kafka-javascript';
let producer;
async function publish(record) {
  try {
    if (!producer) { producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'a' } }); await producer.connect(); }
    await producer.transaction(); await producer.send(record);
  } catch (error) { await producer.abort().catch(() => { ${onFailure} }); throw error; }
  await producer.commit().catch(() => process.exit(1));
}
${caller}`;

    expect(messagesOf(probing('producer = undefined;'))).toEqual([]);
    expect(messagesOf(probing(''))).toEqual([expect.stringContaining('left unusable')]);
  });

  const choosing =
    (before: string, start: string, handler: string, cleanUp = '') =>
    (test: string): string => `${HEAD}
${before}
async function publish(messages) {
  ${start}
  try { await write(producer, messages); }
  ${HERE} catch (error) { ${handler.replace('TEST', test)} throw error; }
  ${cleanUp}
}
${caller}`;
  const pooling = (handler: string) =>
    choosing(
      "import { createPool } from 'generic-pool'; const pool = createPool({ create: connected, destroy: (one) => one.disconnect() });",
      'const producer = await pool.acquire(); let isBroken = false;',
      handler,
      'finally { await (isBroken ? pool.destroy(producer) : pool.release(producer)); }',
    );
  const flagging = (flag: string) =>
    choosing(
      'let producer = await connected(), isBroken = false; const state = { isBroken: false };',
      `if (${flag}) { producer = await connected(); ${flag} = false; }`,
      `${flag} = TEST;`,
    );

  it('offers no fix that would release a producer and then destroy it', () => {
    const code = pooling('if (TEST) await pool.destroy(producer); else await pool.release(producer);')(
      FENCED,
    );

    expect(offersOf(code.replace(/finally .*/, ''), 'app.js', /recoverable-path/)[0]?.summary).toMatch(
      /^none/,
    );
  });

  const ANY = '!(error instanceof SyntaxError)';

  itTellsApart('require-application-recoverable-path', [
    twins('a stored test that chooses what a pool gets back', pooling('isBroken = TEST;'), FENCED, ANY),
    twins('a flag that chooses what a pool gets back', pooling('if (TEST) isBroken = true;'), FENCED, ANY),
    twins('a test that is stored in a variable for the next call', flagging('isBroken'), FENCED, ANY),
    twins('a test that is stored in a field for the next call', flagging('state.isBroken'), FENCED, ANY),
    twins(
      'an event for listed errors only',
      choosing(
        "let producer = await connected(); bus.on('failed', async () => { producer = await connected(); });",
        '',
        "if (TEST) bus.emit('failed');",
      ),
      FENCED,
      ANY,
    ),
  ]);
});

describe('a handler that swallows the error', () => {
  const batcher = (handler: string): string => `${HEAD}
const producer = await connected();
let batch = [];
export let hasFailed = false;
export const add = (value) => batch.push({ value });
export async function flush() {
  try { await write(producer, batch); batch = []; }
  ${HERE} catch (error) { console.error(error); ${handler} }
}`;

  itTellsApart('require-application-recoverable-path', [
    twins('an emptied buffer', batcher, 'batch = [];', 'batch = []; hasFailed = true;'),
  ]);

  it('is not excused by a disconnect if each call connects the same producer', () => {
    const code = `${HEAD}
const producer = make();
export async function publish(messages) {
  await producer.connect();
  try { await write(producer, messages); } catch (error) { console.error(error); } finally { await producer.disconnect(); }
}`;

    expect(messagesOf(code)).toEqual([
      'This handler swallows application-recoverable errors from CALL, and reconnecting does not make the producer usable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
    expect(offersOf(code, 'app.js', /recoverable-path/)[0]?.summary).toMatch(/^none/);
    expect(messagesOf(`${code}\nawait publish([{ value: 'once' }]);`)).toEqual([]);
  });
});
