import { describe, expect, it } from 'vitest';
import { javaTransaction, mainRulesIn, SWALLOWED } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';
import { checked } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { messagesOf } from '../../../../harness/lint.ts';

const LISTING = 'if (e instanceof ProducerFencedException) throw e; return false;';

it('says that the status leaves the producer broken', () => {
  expect(messagesOf(javaTransaction(LISTING), 'program.js').map(({ message }) => message)).toEqual([
    "This handler treats only listed errors as fatal, so it keeps the broken producer after an unknown error from `commitTransaction()` (line 5). Rethrow every error. Abort only after TransactionAbortableException, a send's timeout or an error of your own. After any other error, or a failed abort, exit the process, or replace the producer in the code that creates it.",
  ]);
});

it.each([
  'if (e instanceof ApplicationRecoverableException) throw e; return null;',
  "if (e.name === 'ProducerFencedException') { await producer.close(); throw e; } return 'failed';",
  "if (e.code === 'PRODUCER_FENCED') throw e; return { ok: false };",
  'if (isFenced(e)) process.exit(1); return false;',
  "switch (e.name) { case 'InvalidProducerEpochException': throw e; default: return false; }",
])('reports `%s`', (handler) => {
  expect(mainRulesIn(javaTransaction(handler))).toEqual([SWALLOWED]);
});

it.each([
  'return false;',
  'if (e instanceof TransactionAbortableException) return false; throw e;',
  'if (e instanceof InvalidConfigurationException) throw e; return false;',
  "if (e.message.includes('too large')) throw e; return false;",
  'if (record.isRequired) throw e; return false;',
  'if (e instanceof ProducerFencedException) throw e; return { error: e };',
  'if (e instanceof ProducerFencedException) throw e; await producer.close(); return false;',
])('accepts `%s`', (handler) => {
  expect(mainRulesIn(javaTransaction(handler))).toEqual([]);
});

it('accepts a status on which the only caller exits', () => {
  const caller = 'if ((await publish(record)) === false) process.exit(1);';

  expect(mainRulesIn(javaTransaction(LISTING).replace('export ', '') + caller)).toEqual([]);
});

it.each([
  ['process.exit(1)', []],
  ['process.exitCode = 1', []],
  ["throw new Error('failed')", []],
  ["console.warn('failed')", [SWALLOWED]],
])('considers an importer that answers the status with `%s`', (answer, rules) => {
  const project = new TestProject({
    'bus.js': javaTransaction(LISTING),
    'app.js': `import { publish } from './bus.js'; if ((await publish(record)) === false) ${answer};`,
  });

  expect(project.lint('bus.js')).toEqual(rules);
});

it.each([
  [
    'in another function',
    "export function check(order) { if (!order.id) throw new Error('No id'); }",
    [SWALLOWED],
  ],
  ['in a shutdown hook', "process.on('SIGTERM', () => { server.close(); process.exit(0); });", [SWALLOWED]],
  [
    'after the status',
    "export async function add(order) { if ((await publish(order)) === false) throw new Error('Not sent'); }",
    [SWALLOWED],
  ],
])('still reports it if one importer only logs, and has a throw or an exit %s', (_name, other, rules) => {
  const project = new TestProject({
    'bus.js': javaTransaction(LISTING),
    'app.js': `import { publish } from './bus.js';
      export async function log(record) { if ((await publish(record)) === false) console.warn('failed'); }
      ${other}`,
  });

  expect(project.lint('bus.js')).toEqual(rules);
});

it.each([
  ["console.warn('failed')", [SWALLOWED]],
  ['process.exit(1)', []],
])('counts a Response as a status, which an importer answers with `%s`', (answer, rules) => {
  const project = new TestProject({
    'bus.js': javaTransaction(
      'if (e instanceof ProducerFencedException) throw e; return new Response(null, { status: 503 });',
    ),
    'app.js': `import { publish } from './bus.js';
      export async function add(record) { if ((await publish(record))?.status === 503) ${answer}; }`,
  });

  expect(project.lint('bus.js')).toEqual(rules);
});

it('is not excused by a script that exits, if a service ignores the status', () => {
  const project = new TestProject({
    'bus.js': javaTransaction(LISTING),
    'seed.js': "import { publish } from './bus.js'; if ((await publish(record)) === false) process.exit(1);",
    'orders.js':
      "import { publish } from './bus.js'; export const add = async (order) => ({ sent: await publish(order) });",
  });

  expect(project.lint('bus.js')).toEqual([SWALLOWED]);
});

it('is excused by the outermost caller, if the layer between only returns the status', () => {
  const project = new TestProject({
    'bus.js': javaTransaction(LISTING),
    'orders.js':
      "import { publish } from './bus.js'; export async function add(order) { return await publish(order); }",
    'main.js': "import { add } from './orders.js'; if ((await add(order)) === false) process.exit(1);",
  });

  expect(project.lint('bus.js')).toEqual([]);
});

it('is excused by an importer that throws on the status, and also re-exports the file', () => {
  const project = new TestProject({
    'bus.js': javaTransaction(LISTING),
    'job.js': `import { publish } from './bus.js';
      export * from './bus.js';
      export async function run(record) { if ((await publish(record)) === false) throw new Error('Not sent'); }`,
  });

  expect(project.lint('bus.js')).toEqual([]);
});

it("does not count a route's own Response as a status", () => {
  const project = new TestProject({
    'route.js': `${KAFKAJS}
      const producer = make();
      export async function POST(request) {
        const messages = await request.json();
        try { await publish(messages); } catch (error) { console.error(error); return Response.json({}, { status: 503 }); }
        return Response.json({});
      }
      async function publish(messages) { ${transaction()} }`,
  });

  expect(project.lint('route.js')).toContain(SWALLOWED);
});

describe('one status for all errors', () => {
  const PUBLISH = `export async function publish(record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
  } catch (e) {
    await producer.abortTransaction().catch(console.error);
    return false;
  }
  await producer.commitTransaction();
  return true;
}`;

  /** The places of the note. No such handler is reported by the main rule. */
  async function notesIn(files: Record<string, string>): Promise<string[]> {
    const { reports, notes } = await checked(
      project({ 'package.json': '{ "dependencies": { "kafkajs": "2" } }', ...files }),
    );

    expect(reports.filter(({ rule }) => rule === SWALLOWED)).toEqual([]);
    return notes.filter(({ kind }) => kind === 'kept-producer').map(({ file, line }) => `${file}:${line}`);
  }

  it('gets a note if no caller is found', async () => {
    expect(await notesIn({ 'bus.js': PUBLISH })).toEqual(['bus.js:5']);
  });

  it('is not reported in a command that is loaded by its name, whose caller exits', async () => {
    const main =
      'const { publish } = await import(`./${process.argv[2]}.js`); process.exit((await publish({})) ? 0 : 1);';

    expect(await notesIn({ 'bus.js': PUBLISH, 'main.js': main })).toEqual(['bus.js:5']);
  });

  it.each([
    ['another file imports it', { 'app.js': "export { publish } from './bus.js';" }],
    ['its package is published', { 'package.json': '{ "exports": "./bus.js" }' }],
  ])('gets a note even if %s', async (_name, files) => {
    expect(await notesIn({ 'bus.js': PUBLISH, ...files })).toEqual(['bus.js:5']);
  });

  it.each([
    'process.exit(1);',
    'await producer.close();',
    "throw new Error('Not published');",
    'await restartService();',
  ])('gets no note if a caller in the file answers with `%s`', async (answer) => {
    const caller = `export async function handle(record) { if (!(await publish(record))) { ${answer} } }`;

    expect(await notesIn({ 'bus.js': `${PUBLISH}\n${caller}` })).toEqual([]);
  });

  it('gets a note if an exported caller only sets the exit code, since it can be called again', async () => {
    const caller =
      'export async function handle(record) { if (!(await publish(record))) process.exitCode = 1; }';

    expect(await notesIn({ 'bus.js': `${PUBLISH}\n${caller}` })).toEqual(['bus.js:5']);
  });

  it('gets a note in a function that unknown code calls', async () => {
    const registered = `${PUBLISH.replace('export ', '')}\nsupervisor.register(publish);`;

    expect(await notesIn({ 'bus.js': registered })).toEqual(['bus.js:5']);
  });

  it('is not assumed where the status tells the categories apart', async () => {
    const handler = "return e instanceof TransactionAbortableException ? 'retry' : 'fatal';";

    expect(await notesIn({ 'bus.js': javaTransaction(handler) })).toEqual([]);
  });

  it('gets a note if only configuration errors are rethrown', async () => {
    const handler = 'if (e instanceof InvalidConfigurationException) throw e; return false;';

    expect(await notesIn({ 'bus.js': javaTransaction(handler) })).toEqual(['bus.js:6']);
  });
});
