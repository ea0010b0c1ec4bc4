import { describe, expect, it } from 'vitest';
import { MAX_ANALYSED_IMPORTERS } from '../../../../../src/analysis/coverage-limits.ts';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { PUBLISHER } from '../../../../harness/publisher-program.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const RULE = 'no-blocked-publisher';
const IMPORTS = "import express from 'express'; import { db, supervisor } from 'acme';";
const ROUTE = `express().post('/', async (request, response) => {
  try { await publish(request.body); response.sendStatus(201); } catch { response.sendStatus(503); }
});`;

describe('a queue', () => {
  const publisher = (body: string): string => `${PUBLISHER}
let tail = Promise.resolve();
export function publish(row) { ${HERE} ${body} }`;
  const program = (body: string): string => `${publisher(body)}\n${IMPORTS}\n${ROUTE}`;
  const KEEPING = 'tail = tail.then(() => transact(row)); return tail;';
  const RESULT = 'const result = tail.then(() => transact(row));';
  const SETTLED = `${RESULT} tail = result.catch(() => {}); return result;`;

  itTellsApart(RULE, [
    twins('one that keeps the rejection', program, KEEPING, SETTLED),
    twins(
      'one whose task runs only after a success',
      program,
      KEEPING,
      'const run = () => transact(row); tail = tail.then(run, run); return tail;',
    ),
    twins(
      'one that does not catch before the next task',
      program,
      `${RESULT} tail = result.then(() => {}); return result;`,
      'return (tail = tail.catch(() => {}).then(() => transact(row)));',
    ),
  ]);

  it.each([
    [KEEPING, ROUTE, [RULE]],
    [SETTLED, ROUTE, []],
    [KEEPING, 'for (const row of await db.rows()) await publish(row);', []],
    [KEEPING, "express().post('/', (request) => publish(request.body).catch(() => process.exit(1)));", []],
  ])('in an imported file is judged with its callers (%#)', (body, caller, rules) => {
    const project = new TestProject({
      'bus.js': publisher(body),
      'main.js': `${IMPORTS} import { publish } from './bus.js';\n${caller}`,
    });

    expect(['bus.js', 'main.js'].flatMap((file) => project.lint(file))).toEqual(rules);
  });

  it.each([
    [KEEPING, [RULE]],
    [SETTLED, []],
  ])('is judged if its route is beyond the importers that are analysed (%#)', (body, rules) => {
    const services = Array.from({ length: MAX_ANALYSED_IMPORTERS }, (_, index): [string, string] => [
      `events-${index}.js`,
      "import { publish } from './bus.js'; export const create = (row) => publish(row);",
    ]);
    const project = new TestProject({
      ...Object.fromEntries(services),
      'bus.js': publisher(body),
      'server.js': `${IMPORTS} import { publish } from './bus.js';\n${ROUTE}`,
    });

    expect(project.lint('bus.js')).toEqual(rules);
  });

  it('is reported while its line has an unsaved edit', () => {
    const project = new TestProject({
      'bus.js': publisher(KEEPING),
      'main.js': `${IMPORTS} import { publish } from './bus.js';\n${ROUTE}`,
    });

    expect(project.lint('bus.js', {}, publisher(`${KEEPING} /* edited */`))).toEqual([RULE]);
  });
});

describe('a busy flag', () => {
  const timer = (body: string): string => `${PUBLISHER} ${IMPORTS}
let isBusy = false, hasFailed = false;
async function tick() {
  if (isBusy || hasFailed) return;
  isBusy = true; ${HERE}
  ${body}
}
setInterval(() => tick().catch(console.error), 1000);`;
  const WORK = 'await transact(await db.next());';
  const handled = (handler: string): string =>
    timer(`try { ${WORK} isBusy = false; } catch (error) { ${handler} }`);

  itTellsApart(RULE, [
    twins(
      'one without a `finally`',
      timer,
      `${WORK} isBusy = false;`,
      `try { ${WORK} } finally { isBusy = false; }`,
    ),
    twins('one that its handler does not reset', handled, 'console.error(error);', 'isBusy = false;'),
  ]);

  it.each(['process.exit(1);', 'hasFailed = true;', 'supervisor.restart();'])(
    'may stay set after `%s`',
    (handler) => {
      expect(rulesIn(handled(handler))).toEqual([]);
    },
  );

  it('may stay set in a function that is not known to run again', () => {
    expect(rulesIn(timer(`${WORK} isBusy = false;`).replace(/setInterval.*/, 'await tick();'))).toEqual([]);
  });
});

describe.each([
  [
    'kafkajs',
    `${KAFKAJS} async function create() { const created = make(); await created.connect(); return created; }`,
  ],
  [
    "Confluent's client",
    `import { KafkaJS } from '@confluentinc/kafka-javascript';
async function create() { const created = new KafkaJS.Kafka().producer({ 'transactional.id': 't' }); await created.connect(); return created; }`,
  ],
])('an exit after a failed abort, with %s', (_client, setup) => {
  const timer = (handler: string): string => `${setup} ${IMPORTS}
const exit = () => process.exit(1);
let producer = await create(), isBusy = false;
async function announce(record) {
  const tx = await producer.transaction().catch(exit);
  try { await tx.send(record); } catch (error) { await tx.abort().catch(exit); producer = await create().catch(exit); throw error; }
  await tx.commit().catch(exit);
}
setInterval(async () => {
  if (isBusy) return;
  isBusy = true; ${HERE}
  try { await announce(await db.next()); isBusy = false; } catch (error) { ${handler} }
}, 1000);`;

  itTellsApart(RULE, [
    twins(
      'a flag that stays set after an abort that succeeds',
      timer,
      'console.warn(error);',
      'isBusy = false;',
    ),
  ]);
});

describe('a cached promise', () => {
  const program = (getProducer: string): string => `${KAFKAJS} ${IMPORTS}
let cached, tail = Promise.resolve();
async function connect() { const created = make(); await created.connect(); return created; }
async function transact(messages) {
  ${HERE} ${getProducer}
  try { ${transaction()} } catch (error) { cached = undefined; await producer.disconnect().catch(console.warn); throw error; }
}
function publish(row) { const result = tail.then(() => transact(row)); tail = result.catch(() => {}); return result; }
${ROUTE}`;
  const KEEPING = 'const producer = await (cached ??= connect());';

  itTellsApart(RULE, [
    twins(
      'one that is awaited outside a `try`',
      program,
      KEEPING,
      'let producer; try { producer = await (cached ??= connect()); } catch (error) { cached = undefined; throw error; }',
    ),
    twins(
      'one that does not clear itself',
      program,
      KEEPING,
      'cached ??= connect().catch((error) => { cached = undefined; throw error; }); const producer = await cached;',
    ),
  ]);
});

it("reports a base class's cached promise once, however many methods await it", () => {
  const project = new TestProject({
    'base.js': `export class Connectable {
      ready() { this.promise ??= this.connectOnce(); return this.promise; }
      async connectOnce() { await this.connect(); }
    }`,
    'bus.js': `${KAFKAJS} ${IMPORTS} import { Connectable } from './base.js';
      class Bus extends Connectable {
        async connect() { this.producer = make(); await this.producer.connect(); }
        async publish(messages) { await this.ready(); await this.#transact(messages); }
        async publishOne(message) { await this.ready(); await this.#transact([message]); }
        async #transact(messages) { try { ${transaction(undefined, 'this.producer')} } catch { process.exit(1); } }
      }
      const bus = new Bus();
      express().post('/all', (request) => bus.publish(request.body)).post('/one', (request) => bus.publishOne(request.body));`,
  });

  expect(project.lint('bus.js').filter((rule) => rule === RULE)).toEqual([RULE]);
});

// knownMiss: a library's mutex has no model, so the second call is not seen to wait.
it.fails('reports a lock that a failure does not release', () => {
  const code = `${PUBLISHER} ${IMPORTS} import { Mutex } from 'async-mutex';
const mutex = new Mutex();
async function publish(row) { const release = await mutex.acquire(); await transact(row); release(); }
${ROUTE}`;

  expect(rulesIn(code)).toContain(RULE);
});
