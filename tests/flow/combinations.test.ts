import { describe, expect, it } from 'vitest';
import { lint } from '../lint.js';
import { CONFLUENT, KAFKAJS, PLATFORMATIC } from './variations.js';

/*
 * Ways to send, to end a transaction and to go on after it that are right by themselves are right together. Each way to send meets each
 * way to go on; the ways to end take turns.
 */

interface Client {
  readonly head: string;
  readonly begin: string;
  readonly send: (value: string) => string;
  readonly offsets: string;
  readonly close: string;
  /** A test that only errors of a send pass, after which the transaction may be tried again. */
  readonly isTransient: string;
}

const ofTopic = (value: string): string => `tx.send({ topic: 't', messages: [{ value: ${value} }] })`;

const CLIENTS: Readonly<Record<string, Client>> = {
  kafkajs: {
    head: KAFKAJS,
    begin: 'producer.transaction()',
    send: ofTopic,
    offsets: `tx.sendOffsets({ consumerGroupId: 'g', topics: m.topics })`,
    close: 'producer.disconnect()',
    isTransient: `error.cause?.type === 'NOT_ENOUGH_REPLICAS'`,
  },
  confluent: {
    head: CONFLUENT,
    begin: 'producer.transaction()',
    send: ofTopic,
    offsets: `tx.sendOffsets({ consumer: m.consumer, topics: m.topics })`,
    close: 'producer.disconnect()',
    isTransient: `error.code === ErrorCodes.ERR__MSG_TIMED_OUT`,
  },
  platformatic: {
    head: PLATFORMATIC,
    begin: 'producer.beginTransaction()',
    send: (value) => `tx.send({ messages: [{ topic: 't', value: ${value} }] })`,
    offsets: 'tx.addOffset(m.message)',
    close: 'producer.close()',
    isTransient: `error.findBy('apiId', 'NOT_ENOUGH_REPLICAS')`,
  },
};

const SENDING: Readonly<Record<string, (client: Client) => string>> = {
  'two at once': ({ send }) => `await Promise.all([${send('m.a')}, ${send('m.b')}]);`,
  'with the offsets at once': ({ send, offsets }) => `await Promise.all([${send('m.a')}, ${offsets}]);`,
  'beside other work': ({ send }) => `await Promise.all([${send('m.a')}, library.save(m)]);`,
  'two for each row': ({ send }) =>
    `await Promise.all(m.rows.map(async (row) => { await ${send('row.a')}; await ${send('row.b')}; }));`,
  'in chunks': ({ send }) =>
    `for (const chunk of library.chunk(m.rows)) await Promise.all(chunk.map((row) => ${send('row')}));`,
  collected: ({ send }) =>
    `const sends = []; for (const row of m.rows) sends.push(${send('row')}); sends.push(${send('m.sum')}); await Promise.all(sends);`,
  settled: ({ send }) =>
    `for (const one of await Promise.allSettled([${send('m.a')}, ${send('m.b')}])) if (one.status === 'rejected') throw one.reason;`,
  'in a chain': ({ send }) =>
    `await m.rows.reduce((last, row) => last.then(() => ${send('row')}), Promise.resolve());`,
  'with a deadline': ({ send }) =>
    `await Promise.race([${send('m.a')}, sleep(100).then(() => { throw new Error('late'); })]);`,
  'from a stream': ({ send }) => `for await (const row of library.read(m)) await ${send('row')};`,
  'until one fails': ({ send }) =>
    `let failure; for (const row of m.rows) { try { await ${send('row')}; } catch (e) { failure = e; break; } } if (failure) throw failure;`,
};

const ENDING: Readonly<Record<string, (begin: string, work: string) => string>> = {
  'a catch': (begin, work) =>
    `async function publish(m) { const tx = await ${begin}; try { ${work} } catch (e) { await undo(tx); throw e; } await tx.commit(); }`,
  'a finally': (begin, work) =>
    `async function publish(m) { const tx = await ${begin}; let ok = false; try { ${work} ok = true; } finally { if (!ok) await undo(tx); } await tx.commit(); }`,
  'a helper': (begin, work) =>
    `async function within(fill) { const tx = await ${begin}; try { await fill(tx); } catch (e) { await undo(tx); throw e; } await tx.commit(); }
     const publish = (m) => within(async (tx) => { ${work} });`,
  'a chain': (begin, work) =>
    `const publish = (m) => ${begin}.then((tx) => (async () => { ${work} })().then(() => tx.commit(), (e) => undo(tx).then(() => { throw e; })));`,
  'a result': (begin, work) =>
    `async function fill(tx, m) { ${work} }
     async function publish(m) { const tx = await ${begin}; const [e] = await fill(tx, m).then(() => [null], (x) => [x]); if (e) { await undo(tx); throw e; } await tx.commit(); }`,
};

const GOING_ON: Readonly<Record<string, (client: Client) => string>> = {
  'a loop that retries': ({ isTransient }) =>
    `export async function run(m) { for (let at = 1; ; at++) { try { return await publish(m); } catch (error) { if (!(${isTransient}) || at === 3) throw error; } } }`,
  'a recursion that retries': ({ isTransient }) =>
    `export function run(m, left = 3) { return publish(m).catch((error) => (left > 0 && ${isTransient} ? run(m, left - 1) : Promise.reject(error))); }`,
  'a library that retries': ({ isTransient }) =>
    `import pRetry from 'p-retry'; export const run = (m) => pRetry(() => publish(m), { retries: 3, shouldRetry: ({ error }) => ${isTransient} });`,
  'a loop that skips': ({ isTransient }) =>
    `export async function run(all) { for (const m of all) { try { await publish(m); } catch (error) { if (!(${isTransient})) throw error; } } }`,
  'a loop that closes': ({ close }) =>
    `export async function run(all) { try { for (const m of all) await publish(m); } finally { await ${close}; } }`,
};

const endings = Object.entries(ENDING);

describe.each(Object.entries(CLIENTS))('right programs of %s', (_, client) => {
  for (const [row, [sending, work]] of Object.entries(SENDING).entries()) {
    for (const [column, [goingOn, caller]] of Object.entries(GOING_ON).entries()) {
      const [ending, publish] = endings[(row + column) % endings.length] ?? [];
      it(`send ${sending}, end by ${ending ?? ''}, and go on by ${goingOn}`, () => {
        const program = [client.head, publish?.(client.begin, work(client)), caller(client)].join('\n');

        expect(lint(program, 'program.js')).toEqual([]);
      });
    }
  }
});
