/* A note on a caller is true, and is given only where that caller can do harm. */
import { expect, it } from 'vitest';
import { checked, noteTextsOn } from '../../../../harness/checked.ts';
import { labelledProjects } from '../../../../harness/labelled-projects.ts';
import type { Files } from '../../../../harness/linted-project.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const SERVICE = {
  'package.json': '{ "dependencies": { "kafkajs": "2", "express": "4" } }',
  'bus.js': `${KAFKAJS}
export async function publishOrder(messages) {
  const producer = make();
  try { await producer.connect(); ${transaction()} } finally { await producer.disconnect(); }
}`,
};

async function notesOn(files: Record<string, string>): Promise<string[]> {
  const { notes } = await checked(project(files));
  return notes.map(({ file, line = 0, message }) => `${file}:${line} ${message}`);
}

const untraced = (handler: string): string =>
  `export async function place(order) { try { await locate().publishOrder(order); } catch (error) { ${handler} } }`;

it.each(labelledProjects.filter(({ name }) => name.startsWith('notes/')))(
  '$name gets no note',
  async ({ files }) => {
    expect(await notesOn(files)).toEqual([]);
  },
);

it('an untraced call that can do no harm gets no note', async () => {
  expect(await notesOn({ ...SERVICE, 'a.js': untraced('console.error(error);') })).toEqual([]);
});

it('untraced retries of one function get one note, at that function', async () => {
  const retrying = untraced('await locate().publishOrder(order);');

  expect(await notesOn({ ...SERVICE, 'a.js': retrying, 'b.js': retrying })).toEqual([
    "bus.js:6 2 calls of `publishOrder()` seem to run this transaction, but were not traced here, so they are not checked: a.js:1 and b.js:1. Import the function, or declare the receiver's class in TypeScript or JSDoc.",
  ]);
});

it('a generic wrapper does not seem to run the transaction', async () => {
  const notes = await notesOn({
    ...SERVICE,
    'wrap.js':
      'export function wrapAsync(handler) { return (request, response, next) => handler(request, response).catch(next); }',
    'orders.js': `import express from 'express'; import { wrapAsync } from './wrap.js'; import { create } from './controller.js';
express().post('/orders', wrapAsync(create));`,
    'controller.js':
      "import { publishOrder } from './bus.js'; export const create = (request) => publishOrder(request.body);",
    'users.js': `import express from 'express'; import { wrapAsync } from './wrap.js';
express().get('/users', wrapAsync(async (request, response) => response.json([])));
express().get('/roles', wrapAsync(async (request, response) => response.json([])));`,
  });

  expect(notes).toEqual([]);
});

const BUS = `${KAFKAJS}
export async function publish(messages) {
  const producer = make();
  try { await producer.connect(); ${transaction()} } finally { await producer.disconnect(); }
}`;

const QUEUED_BUS = `${BUS.replace('export async function publish', 'async function write')}
let tail = Promise.resolve();
export function publish(messages) { const result = tail.then(() => write(messages)); tail = result.catch(() => {}); return result; }`;

/** Statements with more paths than the analysis of a caller follows. */
const COSTLY = Array.from(
  { length: 150 },
  (_, index) =>
    `if (job.kind === ${index}) for (const host of job.hosts) result.reply = await remote.ask${index}(host, options(job)).catch(() => remote.ask(host));`,
).join('\n');

const costlyCaller = (imports: string, body: string): string => `import remote from 'probes'; ${imports}
function options(job) { const all = {}; ${[0, 1, 2, 3, 4, 5, 6, 7].map((n) => `if (job.flag${n}) all.mode${n} = 'on';`).join(' ')} return all; }
export async function probe(job) {
  const result = {};
  for (let count = 0; count < 3; count++) try { ${body} return; } catch (error) { console.error(error); }
}`;

it('does not take the abort of an AbortController for a transaction', async () => {
  const notes = await noteTextsOn({
    'bus.js': `${BUS}
export function deadline(ms) { const timer = new AbortController(); setTimeout(() => timer.abort(), ms); return timer.signal; }`,
    'probe.js': costlyCaller(
      "import { deadline, publish } from './bus.js';",
      `await remote.ping(deadline(5));\n${COSTLY}\nawait publish(await remote.next());`,
    ),
  });

  expect(notes).toContain('the transaction of `publish()`');
  expect(notes).not.toContain('deadline');
});

it.each([
  ['.catch((error) => console.error(error))', false],
  ['', true],
])('notes an untraced call only if it can fail: `publish(text)%s`', async (handler, isNoted) => {
  const notes = await noteTextsOn({
    'bus.js': QUEUED_BUS,
    'log.js': `import { publish } from './bus.js';
export async function emitActionLog(text) { return publish(text)${handler}; }
export async function retry(text) { try { await emitActionLog(text); await text.save(); } catch { await emitActionLog('failed'); } }`,
    'entities.js': `import { publish } from './bus.js';
async function createAll(context, rows) { await context.emitActionLog('start'); await publish(rows); return rows; }
export async function create(context, rows) { try { return (await createAll(context, rows)).length; } catch { await createAll(context, []); } }`,
  });

  expect(notes.includes('emitActionLog')).toBe(isNoted);
});

it.each([
  ['reset();', false],
  ['', true],
])('asks a costly caller to recover only if no layer does: `%s`', async (recovery, isAsked) => {
  const notes = await noteTextsOn({
    'bus.js': `${KAFKAJS}
let producer = make();
export const reset = () => { producer = make(); };
export async function publish(messages) { await producer.connect(); ${transaction()} }`,
    'layer.js': `import { publish, reset } from './bus.js';
export async function announce(text) { try { await publish(text); } catch (error) { ${recovery} throw error; } }`,
    'probe.js': `${costlyCaller("import { announce } from './layer.js';", `await report(await remote.next());\n${COSTLY}`)}
async function report(text) { await announce(text); remote.register(announce); }`,
  });

  expect(notes.includes('each error leads to a new producer')).toBe(isAsked);
});

it('does not miss a recovery because an abortable error escapes after a failed abort', async () => {
  const publisher = (otherwise: string): Files => ({
    'bus.js': `import { link, restartProducer } from './gone.js';
      export async function publish(record) {
        try { await link.beginTransaction(); await link.send(record); await link.commitTransaction(); }
        catch (error) {
          if (error instanceof TransactionAbortableException) await link.abortTransaction();
          else ${otherwise};
        }
      }`,
  });

  expect(await noteTextsOn(publisher('await restartProducer()'))).toBe('');
  // A wrapper with the Java client's API may have recovered before it throws.
  expect(await noteTextsOn(publisher('throw error'))).toBe('');
  expect(await noteTextsOn(publisher('return false'))).toContain('no recovery was found');
});

it.each(['job.consumer', 'job.inbox'])(
  'does not link `%s.poll()` to a file that nothing imports',
  async (receiver) => {
    const work = 'await job.producer.beginTransaction(); await job.producer.commitTransaction();';
    const notes = await noteTextsOn({
      'a.js': `export async function handle(job) { await ${receiver}.poll(10); ${work} }`,
      'b.js': `export async function poll(job) { ${work} }`,
    });

    expect(notes).toBe('');
  },
);
