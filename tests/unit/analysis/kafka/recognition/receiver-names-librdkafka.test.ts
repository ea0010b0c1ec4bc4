/* A producer of unknown origin is recognised by librdkafka's words. */
import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { mainRulesIn, RESEND, SECOND_ABORT, SWALLOWED } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const IMPORT = "import Kafka from 'node-rdkafka';";
const logged = (call: string): string =>
  `export function end(done, timeoutMs) { ${call}(error) => { if (error) console.error(error); done(); }); }`;
const caught = (call: string, handler: string): string =>
  `export async function end(record) { try { await ${call}; } catch (e) { ${handler} } }`;

it.each([
  ['a timeout and a callback', logged('p.commitTransaction(5000, '), SWALLOWED],
  ['a callback on a producer', logged('kafkaProducer.commitTransaction('), SWALLOWED],
  [
    'a producer beside an import of the client',
    IMPORT + caught('producer.commitTransaction(wait)', ''),
    SWALLOWED,
  ],
  [
    'a callback that tests the flag for an abort',
    'export function undo(p, done) { p.abortTransaction((e) => (e?.isTxnRequiresAbort ? undo(p, done) : done(e))); }',
    SECOND_ABORT,
  ],
  [
    'a handler that tests that flag',
    caught('p.commitTransaction()', 'if (e.isTxnRequiresAbort) throw e;'),
    SWALLOWED,
  ],
  [
    'a synchronous call',
    'try { p.abortTransaction(); } catch (e) { if (e.isTxnRequiresAbort) p.abortTransaction(); else throw e; }',
    SECOND_ABORT,
  ],
  ['a code', caught('p.commitTransaction()', 'if (e.code === Codes.ERR__FENCED) throw e;'), SWALLOWED],
  [
    'a code in the handler of a send',
    `await p.beginTransaction(); ${caught('p.send(record)', 'if (e.code !== Codes.ERR__TIMED_OUT) throw e; await p.send(record);')}`,
    RESEND,
  ],
  [
    'the flag for an abort on a wrapper with `send`',
    `export async function add(record) {
      try { await p.beginTransaction(); await p.send(record); await p.commitTransaction(); }
      catch (e) { if (e.isTxnRequiresAbort) throw e; }
    }`,
    SWALLOWED,
  ],
])('checks a fragment with %s', (_name, code, rule) => {
  expect(mainRulesIn(code)).toContain(rule);
});

it.each([
  [
    'passes its error on',
    'export const end = (p, done) => p.commitTransaction(5000, (error) => done(error));',
  ],
  [
    'resumes an abort',
    'export function undo(p, done) { p.abortTransaction(5000, (e) => (e?.isRetriable ? undo(p, done) : done(e))); }',
  ],
  [
    'closes a wrapper',
    caught(
      'producer.commitTransaction()',
      'if (e.isTxnRequiresAbort) await producer.abortTransaction(); else await producer.close();',
    ),
  ],
  [
    'disconnects',
    caught(
      'producer.commitTransaction()',
      'if (e.isTxnRequiresAbort) await producer.abortTransaction(); else await producer.disconnect();',
    ),
  ],
])('accepts a fragment that %s', (_name, code) => {
  expect(mainRulesIn(code)).toEqual([]);
});

it.each([
  ['a SQL driver', logged('connection.commitTransaction(')],
  ['a SQL driver beside the client', IMPORT + logged('connection.commitTransaction(')],
  [
    'a SQL driver with a short name beside the client',
    `${IMPORT} ${logged('c.commitTransaction(')} export const load = (c) => c.query('SELECT 1');`,
  ],
  ['a SQL driver with `isFatal`', caught('c.commitTransaction()', 'if (e.isFatal) throw e;')],
  ['an injected unit of work', IMPORT + caught('deps.unitOfWork.commitTransaction()', '')],
  ['a MongoDB session with a short name', IMPORT + caught('tx.commitTransaction()', '')],
  ['a MongoDB session', IMPORT + logged('session.abortTransaction(')],
  ['a service that takes parameters', IMPORT + logged('rds.commitTransaction({ transactionId: 1 }, ')],
  ['a service that takes an id', logged("client.commitTransaction('tx-1', ")],
  [
    'a session that shares a handler with a publisher',
    'export async function save(s) { try { await publish(); await s.commitTransaction(); } catch (e) { if (e.isTxnRequiresAbort) throw e; } }',
  ],
])('does not take %s for a producer', (_name, code) => {
  expect(mainRulesIn(code)).toEqual([]);
});

it.each([
  ['a callback beside an import of the client', IMPORT + logged('p.commitTransaction(')],
  ['a promise beside an import of the client', IMPORT + caught('p.commitTransaction()', '')],
  [
    '`isFatal` after an abort',
    caught('p.abortTransaction()', 'if (e.isFatal) throw e; await p.abortTransaction();'),
  ],
])('knownMiss: %s does not tell `p` from a database', (_name, code) => {
  expect(mainRulesIn(code)).toEqual([]);
});

it('does not take a wrapper with `isFatal` for librdkafka, whose other flags it may lack', () => {
  const code = `export async function end(producer, offsets) {
    await producer.beginTransaction();
    await producer.sendOffsetsToTransaction(offsets, 'group');
    try { await producer.commitTransaction(); }
    catch (e) { if (e.isFatal) await producer.close(); else await producer.abortTransaction(); throw e; }
  }`;

  expect(JSON.stringify(lint(code, 'program.js', 'strict'))).not.toMatch(/isTxnRequiresAbort|ERR__/);
});

it("is silent where a wrapper's `isFatal` chooses what to rethrow, because it may hold for unknown errors", () => {
  expect(mainRulesIn(caught('kafkaProducer.commitTransaction()', 'if (e.isFatal) throw e;'))).toEqual([]);
});

it('needs more than a callback on a `producer` in a package without a client', () => {
  const files = {
    'package.json': JSON.stringify({ dependencies: { tedious: '*' } }),
    'a.ts': logged('producer.commitTransaction('),
  };

  expect(new TestProject(files).lint('a.ts')).toEqual([]);
});
