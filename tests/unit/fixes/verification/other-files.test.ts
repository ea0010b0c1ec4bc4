/* The tier of a repair in a function that other code calls. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { offerBeside } from '../../../harness/fixes/first-offer.js';
import { offersOf } from '../../../harness/offered.js';
import { project } from '../../../harness/temporary-project.js';

const PARTS = {
  send: 'await tx.send(record);',
  abort: 'await tx.abort().catch(console.warn);',
  recovery: 'producer = create();',
};

function offerFor(parts: Partial<typeof PARTS>, caller: string, isSameFile = false): string | undefined {
  const { send, abort, recovery } = { ...PARTS, ...parts };
  const libraries = "import express from 'express'; import { db, queue, reporter } from 'platform';";
  const code = `import { Kafka } from 'kafkajs';
const create = () => new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });
let producer = create();
export async function publish(record) {
  try {
    const tx = await producer.transaction();
    try { ${send} } catch (error) { ${abort} throw error; }
    await tx.commit();
  } catch (error) { ${recovery} throw error; }
}
${isSameFile ? libraries + caller : ''}`;
  const cwd = project({
    'package.json': '{ "dependencies": { "kafkajs": "2", "express": "4" } }',
    'publish.js': code,
    'main.js': isSameFile
      ? ''
      : `${libraries}
import { publish } from './publish.js';
${caller}`,
  });
  return offersOf(code, path.join(cwd, 'publish.js'), /send-retry|around-abort|recoverable-path/, cwd)[0]
    ?.summary;
}

const THROWS = 'export const place = (record) => publish(record);';
const LOGS = 'export async function note(record) { await publish(record).catch(console.error); }';
const route = (body: string): string => `express().post('/', async (req, res, next) => { ${body} });`;

describe('the removal of a resend', () => {
  const send = 'await tx.send(record).catch(() => tx.send(record));';

  it.each([
    ['throws', THROWS],
    ['answers', route('try { await publish(req.body); res.end(); } catch { res.status(503).end(); }')],
    ['calls next', route('publish(req.body).then(() => res.end()).catch(next);')],
    [
      'returns a result',
      'export async function place(r) { try { await publish(r); return true; } catch { return false; } }',
    ],
    ['fails its script', 'await publish({}).catch(() => { process.exitCode = 1; });'],
    ['repeats the work', 'export const place = (record) => publish(record).catch(() => publish(record));'],
    ['only logs', LOGS],
    [
      'sets the exit code in a timer',
      'setInterval(() => publish({}).catch(() => { process.exitCode = 1; }), 10);',
    ],
    ['answers before it publishes', route('res.sendStatus(202); await publish(req.body).catch(next);')],
    ['is a timer', 'setInterval(() => publish({}), 10);'],
    ['passes the function to a library', 'queue.subscribe(publish);'],
    ["is a library's callback", 'queue.subscribe((job) => publish(job));'],
    ['is a route whose rejection nobody handles', route('await publish(req.body); res.end();')],
    ['drops the promise', route('void publish(req.body); res.sendStatus(202);')],
    [
      'has answered already',
      route('res.sendStatus(202); await publish(req.body).catch((e) => reporter.notify(e));'),
    ],
    [
      'marks the work as done',
      'export async function relay(row, store) { await publish(row).catch((e) => store.note(e)); await db.done(row); }',
    ],
    [
      'goes on to the next record',
      'export async function all(rows) { for (const row of rows) await publish(row).catch((e) => reporter.notify(e)); }',
    ],
    [
      'settles all promises',
      'export async function all(row) { await Promise.allSettled([publish(row)]); await db.done(row); }',
    ],
  ])('is an editor fix if a caller in another file %s', (_, caller) => {
    expect(offerFor({ send }, caller)).toMatch(/^editor: .*callers in other files/);
  });

  const REMOVAL = 'Remove the retry, and send once. A timeout will now fail the call.';

  it('is an unsafe fix if nothing calls a function that only recovers', () => {
    const recovery = `console.error(error); await producer.disconnect().catch(() => {}); ${PARTS.recovery}`;

    expect(offerFor({ send, recovery }, '', true)).toBe(`unsafe: ${REMOVAL}`);
  });

  it.each([
    { recovery: `${PARTS.recovery} queue.nack(record);` },
    { recovery: `${PARTS.recovery} record.done = true;` },
    { recovery: `await Promise.allSettled([producer.disconnect(), db.remove(record)]); ${PARTS.recovery}` },
    {
      send: 'for (let n = 0; ; n++) try { await tx.send(record); break; } catch (e) { if (n > 2) { queue.nack(record); throw e; } }',
    },
    { send: `queue.ack(record); ${send}` },
    { send: `record = await queue.pop(); ${send}` },
  ])('is an editor fix if the function itself may discard its input (%#)', (parts) => {
    expect(offerFor({ send, ...parts }, '', true)).toContain(
      `editor: ${REMOVAL} Check that no caller or handler then drops`,
    );
  });

  it.each([
    THROWS,
    'export async function place(r) { try { await publish(r); } finally { await producer.disconnect(); } }',
    'await publish({}).catch(() => process.exit(1));',
    'export async function place(r) { queue.ack(r); await publish(r); }',
    'export const flush = (buffer) => publish(buffer.splice(0));',
    'export async function place(r) { const sent = publish(r); try { await sent; } finally { queue.ack(r); } }',
    route('try { await publish(req.body); } catch { res.status(200).end(); }'),
    route('res.sendStatus(202); await publish(req.body);'),
    'export async function place(r) { try { await publish(r); } finally { queue.ack(r); } }',
    'export const place = (r, ack) => publish(r).finally(ack);',
    'export async function place(r) { try { await publish(r); } catch (e) { await db.remove(r); throw e; } }',
    'export class Job { send(r) { return publish(r); } async run(r) { try { await this.send(r); } finally { r.done = true; } } }',
    'async function acking(work) { try { await work(); } finally { queue.ack(); } } export const place = (r) => acking(() => publish(r));',
    'queue.subscribe(publish);',
    'queue.subscribe({ async handle(r) { await publish(r); } });',
  ])('is an editor fix beside %s', (caller) => {
    expect(offerFor({ send }, caller, true)).toContain(
      `editor: ${REMOVAL} Check that no caller or handler then drops`,
    );
  });

  it('promises no failure to a caller that drops the promise', () => {
    expect(offerFor({ send }, 'export function place(r) { void publish(r); }', true)).toBe(
      'editor: Remove the retry, and send once. A failed send may then not reach the caller: check that all records of its transaction are sent again, in a new one.',
    );
  });
});

describe('the removal of a second abort', () => {
  it('is an autofix if no caller can tell', () => {
    expect(offerFor({ abort: 'await tx.abort().catch(() => tx.abort()).catch(console.warn);' }, LOGS)).toBe(
      'autofix',
    );
  });

  it('is an editor fix if callers get another error from a producer that is kept', () => {
    expect(offerFor({ abort: 'await tx.abort().catch(() => tx.abort());', recovery: '' }, LOGS)).toMatch(
      /^editor/,
    );
  });
});

it.each([
  [THROWS, /^editor: Run the code that replaces(?!.*that they now get)/],
  ['export const place = (record) => publish(record).catch(() => publish(record));', /^none: .*twice/],
])('makes a recovery the default unless a caller repeats a failed commit: %s', (caller, summary) => {
  const recovery = `if (error.name === 'KafkaJSConnectionError') ${PARTS.recovery}`;

  expect(offerFor({ recovery }, caller)).toMatch(summary);
});

it.each([
  ['publish({}).catch(() => process.exit(1));', /^editor: .*callers in other files/],
  ['setInterval(() => publish({}).catch(console.error), 10);', /^none: Removing the retry is not enough/],
  ['export const place = (record) => publish(record);', /^none: Removing the retry is not enough/],
])('removes the resend of a kept producer only if its caller exits: %s', (caller, summary) => {
  const files = { 'main.js': `import { publish } from './publish.js';\n${caller}` };

  expect(
    offerBeside(files, '', 'try { await tx.send(record); } catch { await tx.send(record); }', 'throw error;')
      ?.summary,
  ).toMatch(summary);
});

it('ranks a change no higher when a caller that retries moves to another file', () => {
  const work = 'try { await tx.send(record); } catch { await tx.send(record); }';
  const main =
    "import { publish } from './publish.js';\nexport const place = (record) => publish(record).catch(() => publish(record));";

  expect(offerBeside({}, '', work)?.summary).toMatch(/^unsafe/);
  expect(offerBeside({ 'main.js': main }, '', work)?.summary).toMatch(/^editor/);
});
