/* A note does not warn of what the program has taken care of. */
import { expect, it } from 'vitest';
import { TestProject, type Files } from '../../harness/linted-project.js';
import { KAFKAJS, transaction } from '../../harness/twins.js';
import { invoked } from '../../harness/invoked.js';

async function notesOn(files: Files): Promise<string> {
  const { out } = await invoked(['check', '-f', 'json'], new TestProject(files).root);
  return (JSON.parse(out) as { notes: { message: string }[] }).notes.map(({ message }) => message).join('\n');
}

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
  const notes = await notesOn({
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

it.each(['run = (messages) => this.report(messages).catch(() => this.reset());', ''])(
  'knows whether a base class calls a field that is an arrow function: `%s`',
  async (member) => {
    const notes = await notesOn({
      'base.js': `export class Base { ${member} }`,
      'report.js': `${KAFKAJS}
import { Base } from './base.js';
export class Report extends Base {
  producer = make();
  reset = () => { this.producer = make(); };
  write = async (messages) => { await this.producer.connect(); ${transaction(undefined, 'this.producer')} };
  report = (messages) => this.write(messages);
}`,
    });

    expect(notes.includes('A failed commit can leave')).toBe(member === '');
  },
);

it('notes a kept producer although its handler passes a new error to a wrapped callback', async () => {
  const app = `${KAFKAJS}
import { errors, once } from 'toolbox';
const producer = make();
await producer.connect();
export async function write(messages, callback) {
  const context = { finish: once(callback) };
  try { ${transaction()} } catch (error) { process.nextTick(() => context.finish(errors.Internal.describe(error.message))); }
}`;

  expect(await notesOn({ 'app.js': app })).toContain(
    'A failed commit can leave `producer` unusable, and no recovery was found, unless `process.nextTick(…)` (line 11) leads to one.',
  );
});

it.each([
  ['.catch((error) => console.error(error))', false],
  ['', true],
])('notes an untraced call only if it can fail: `publish(text)%s`', async (handler, isNoted) => {
  const notes = await notesOn({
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
  const notes = await notesOn({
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

  expect(await notesOn(publisher('await restartProducer()'))).toBe('');
  // A wrapper with the Java client's API may have recovered before it throws.
  expect(await notesOn(publisher('throw error'))).toBe('');
  expect(await notesOn(publisher('return false'))).toContain('no recovery was found');
});

it('leaves a discarded transaction to its report', async () => {
  const notes = await notesOn({
    'bus.js': `${KAFKAJS} const producer = make(); export async function open() { await producer.transaction(); }`,
  });

  expect(notes).toBe('');
});

it.each(['job.consumer', 'job.inbox'])(
  'does not link `%s.poll()` to a file that nothing imports',
  async (receiver) => {
    const work = 'await job.producer.beginTransaction(); await job.producer.commitTransaction();';
    const notes = await notesOn({
      'a.js': `export async function handle(job) { await ${receiver}.poll(10); ${work} }`,
      'b.js': `export async function poll(job) { ${work} }`,
    });

    expect(notes).toBe('');
  },
);
