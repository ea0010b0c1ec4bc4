/* What the callers of a function decide about a fix inside it. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { offerBeside } from '../../../harness/fixes/first-offer.ts';
import { offersOf, SEND_ONCE } from '../../../harness/offered.ts';
import { project } from '../../../harness/temporary-project.ts';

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
    ['answers before it publishes', route('res.sendStatus(202); await publish(req.body).catch(next);')],
    ['is a timer', 'setInterval(() => publish({}), 10);'],
    ['passes the function to a library', 'queue.subscribe(publish);'],
    ["is a library's callback", 'queue.subscribe((job) => publish(job));'],
    ['is a route whose rejection nobody handles', route('await publish(req.body); res.end();')],
    [
      'has answered already',
      route('res.sendStatus(202); await publish(req.body).catch((e) => reporter.notify(e));'),
    ],
    [
      'marks the work as done',
      'export async function relay(row, store) { await publish(row).catch((e) => store.note(e)); await db.done(row); }',
    ],
  ])('is suggested if a caller in another file %s', (_, caller) => {
    expect(offerFor({ send }, caller)).toBe(SEND_ONCE);
  });

  it.each([
    ['only logs', LOGS],
    [
      'alerts, and goes on to the next record',
      'export async function all(rows) { for (const row of rows) await publish(row).catch((e) => reporter.notify(e)); }',
    ],
    ['drops the promise', route('void publish(req.body); res.sendStatus(202);')],
    [
      'settles all promises',
      'export async function all(row) { await Promise.allSettled([publish(row)]); await db.done(row); }',
    ],
    [
      'sets the exit code in a timer',
      'setInterval(() => publish({}).catch(() => { process.exitCode = 1; }), 10);',
    ],
  ])('is withheld if a caller in another file %s', (_, caller) => {
    expect(offerFor({ send }, caller)).toMatch(/^none: A handler drops the failure/);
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
  [THROWS, /^editor: Run the code that replaces/],
  ['export const place = (record) => publish(record).catch(() => publish(record));', /^none: .*twice/],
])('makes a recovery the default unless a caller repeats a failed commit: %s', (caller, summary) => {
  const recovery = `if (error.name === 'KafkaJSConnectionError') ${PARTS.recovery}`;

  expect(offerFor({ recovery }, caller)).toMatch(summary);
});

it.each([
  ['publish({}).catch(() => process.exit(1));', /^editor: Remove the retry/],
  ['setInterval(() => publish({}).catch(console.error), 10);', /^none: This client can lose its next record/],
  ['export const place = (record) => publish(record);', /^none: This client can lose its next record/],
])('removes the resend of a kept producer only if its caller exits: %s', (caller, summary) => {
  const files = { 'main.js': `import { publish } from './publish.js';\n${caller}` };

  expect(
    offerBeside(files, '', 'try { await tx.send(record); } catch { await tx.send(record); }', 'throw error;')
      ?.summary,
  ).toMatch(summary);
});
