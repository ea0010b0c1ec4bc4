/* Notes, reports and explanations say only what the analysis knows, and do not hide what it has lost. */
import { describe, expect, it } from 'vitest';
import { transaction } from '../analysis/twins.js';
import { checked, CORRECT, KAFKAJS } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

const MANIFEST = '{ "dependencies": { "kafkajs": "2", "node-rdkafka": "3" } }';
const EXITING = `try { ${transaction()} } catch { process.exit(1); }`;

const folderOf = (files: Record<string, string>): string => project({ 'package.json': MANIFEST, ...files });
const outputOf = async (files: Record<string, string>): Promise<string> =>
  (await invoked(['check', '-f', 'concise'], folderOf(files))).out;

describe("an operation's callback", () => {
  const committing = (commit: string) => ({
    'a.ts': `import type { Producer } from 'node-rdkafka';
import { toPromise, once } from 'toolbox';
export function publish(producer: Producer, done) {
  producer.beginTransaction((error) => {
    if (error) return done(error);
    ${commit};
  });
}`,
  });

  it.each([
    'toPromise((callback) => producer.commitTransaction(5000, callback))',
    'toPromise(producer.commitTransaction.bind(producer))',
    'producer.commitTransaction(5000, once(done))',
  ])('is unknown in %s', async (commit) => {
    const out = await outputOf(committing(commit));

    expect(out).toContain('note: a.ts:6: Th');
    expect(out).toContain('Checked no transactions');
  });

  it.each(['done', 'console.error'])('needs no note if it is %s', async (callback) => {
    const out = await outputOf(committing(`producer.commitTransaction(5000, ${callback})`));

    expect(out).not.toContain('not checked');
    expect(out).toContain('Checked 1 transaction');
  });
});

it.each(
  Object.entries<Record<string, string>>({
    'a call that is reported as invalid': {
      'a.js': `${KAFKAJS}export async function publish() { await producer.beginTransaction(); await producer.commitTransaction(); }`,
    },
    'a callback that does not use the transaction': {
      'a.js': `${KAFKAJS}import { watch, stream } from 'toolbox';
export async function publish() { try { ${transaction('watch(() => stream.close());')} } catch { process.exit(1); } }`,
    },
    'a function that only registers the transaction': {
      'a.js': `${KAFKAJS}export const plugin = { register(server) { server.method('audit', async (messages) => { ${EXITING} }); } };`,
      'b.js': "import { server } from 'toolbox'; await server.register({});",
    },
    'an unrelated package': {
      'one/package.json': MANIFEST,
      'one/orders.js': CORRECT,
      'two/package.json': MANIFEST,
      'two/b.js': "import '@/orders'; export const place = (orders) => orders.publish(1);",
    },
    'a handler whose outermost wrapper exits': {
      'a.js': `export const handlerOf = (producer) =>\n async ({ batch: { messages } }) => { ${transaction()} };`,
      'wrappers.js': `export const timed = (next) =>\n async (payload) => { await next(payload); };
export const exiting = (next) =>\n (payload) => next(payload).catch(() => process.exit(1));`,
      'main.js': `${KAFKAJS}import { handlerOf } from './a.js'; import { timed, exiting } from './wrappers.js';
await producer.connect();
await new Kafka({}).consumer({}).run({ eachBatch: exiting(timed(handlerOf(producer))) });`,
    },
    'a method that is called by its name': {
      'journal.js': `import { Producer } from 'node-rdkafka';
export const producer = new Producer({ 'transactional.id': 't' });
const call = (name) => new Promise((resolve) => producer[name]((error) => (error ? process.exit(1) : resolve())));
export async function append() { await call('beginTransaction'); await call('commitTransaction'); }`,
      'b.js': "import { append } from './journal.js'; export const add = () => append();",
    },
  }),
)('gives no note on %s', async (_, files) => {
  expect((await checked(folderOf(files))).notes).toEqual([]);
});

it('leaves the recovery to a base class only if that calls the method', async () => {
  const calling = (method: string) =>
    outputOf({
      'base.js': `export class Ticker { async turn() { try { await this.${method}(); } catch { process.exit(1); } } }`,
      'a.js': `import { Kafka } from 'kafkajs'; import { Ticker } from './base.js';
export class Pump extends Ticker {
  async tick(messages) {
    this.producer ??= new Kafka({}).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
    await this.producer.connect();
    try { ${transaction(undefined, 'this.producer')} }
    catch (error) { if (error.type !== 'MESSAGE_TOO_LARGE') throw error; this.producer = undefined; }
  }
}`,
    });
  const out = await calling('tick');

  expect(out).toContain('No problems');
  expect(out).not.toContain('Import the function');
  expect(await calling('other')).toContain('require-application-recoverable-path');
});

it.each([
  ['catch { response.sendStatus(500); }', true],
  ['catch (error) { throw error; }', false],
  ['finally { response.end(); }', false],
])('names a handler only if it ends the error: %s', async (handler, isNamed) => {
  const out = await outputOf({
    'a.js': `${KAFKAJS}import express from 'express'; await producer.connect();
express().post('/', async ({ body: messages }, response) => { try { ${transaction()} }
${handler} });`,
  });

  expect(out).toContain('The next call gets this producer');
  expect(/The handler .*?\./.exec(out)?.[0]).toBe(
    isNamed ? 'The handler on line 7 does not recover.' : undefined,
  );
});

it.each([
  ['die()', true],
  ['await new Promise(() => {})', true],
  ['process.kill(process.pid)', true],
  ['process.exit(1)', false],
])('explains whether the exit in %s is assumed', async (exit, isAssumed) => {
  const text = `${CORRECT.replace('process.exit(1)', exit)}function die(): never { console.error('bye'); }`;
  const { out } = await invoked(['explain', 'a.ts'], folderOf({ 'a.ts': text }));

  expect(/a\.ts:8 .*the process is assumed to exit here/.test(out)).toBe(isAssumed);
  expect(out.includes('Nothing stopped')).toBe(!isAssumed);
});
