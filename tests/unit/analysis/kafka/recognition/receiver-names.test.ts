import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { mainRulesIn, RESEND, SECOND_ABORT, SWALLOWED } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const retried = (send: string): string =>
  `try { ${send}; } catch (e) { if (e instanceof TimeoutException) ${send}; else throw e; }`;
const loneSend = (receiver: string): string =>
  `export async function add(record) { ${retried(`await ${receiver}.send(record)`)} }`;
const inTransaction = (work: string): string =>
  `producer.beginTransaction(); ${work} producer.commitTransaction();`;
const withCallback = (parameters: string, action: string): string =>
  inTransaction(
    `producer.send(record, (${parameters}) => { if (e instanceof TimeoutException) ${action}; });`,
  );

it.each([
  [
    'a lone commit',
    SWALLOWED,
    'export const end = (kafkaProducer) => kafkaProducer.commitTransaction().catch(console.warn);',
  ],
  [
    'a commit on a declared constant',
    SWALLOWED,
    'declare const kafkaProducer: any; export async function end() { try { await kafkaProducer.commitTransaction(); } catch {} }',
  ],
  ['a lone abort', SECOND_ABORT, 'await kafka.abortTransaction().catch(() => kafka.abortTransaction());'],
  [
    'a send with a transactional id',
    RESEND,
    `const p = new Producer({ 'transactional.id': 'a' }); ${loneSend('p')}`,
  ],
  [
    "a send with a factory's transactional id",
    RESEND,
    `const p = create({ transactionalId: 'a' }); ${loneSend('p')}`,
  ],
  [
    'a producer that is named after its source',
    RESEND,
    inTransaction(retried('producer.send(record)')).replaceAll('producer', 'mysqlProducer'),
  ],
  ['a future', RESEND, inTransaction(retried('producer.send(record).get()'))],
  ["Java's callback", RESEND, withCallback('metadata, e', 'producer.send(record)')],
  ['an error-first callback', RESEND, withCallback('e, metadata', 'producer.send(record)')],
  ['a callback with one parameter', RESEND, withCallback('e', 'producer.send(record)')],
])('checks %s', (_name, rule, code) => {
  expect(mainRulesIn(code)).toEqual([rule]);
});

it.each([
  ["a plain producer's retry", loneSend('producer')],
  [
    "a plain stub's retry",
    `class KafkaProducer { beginTransaction() {} send() {} } const p = new KafkaProducer(); ${loneSend('p')}`,
  ],
  ["an outbox's commit", 'await kafkaOutbox.commitTransaction().catch(console.warn);'],
  ["another library's `tx.send()`", loneSend('tx')],
  [
    "a session's commit",
    'export const end = (kafkaOutboxSession) => kafkaOutboxSession.commitTransaction().catch(console.warn);',
  ],
  ['a callback that logs before the commit fails', withCallback('metadata, e', 'console.error(e)')],
])('is silent on %s', (_name, code) => {
  expect(lint(code, 'program.ts')).toEqual([]);
});

// The run that collects the evidence does not get past the `map()`, and so never sees the commit.
it('is known to miss a recursive retry inside map() on a producer of unknown origin', () => {
  const code = `declare const writer: any;
    async function add(record) { try { await writer.send(record); } catch (e) { if (e.retriable) return add(record); throw e; } }
    export async function addAll(records: object[]) {
      await writer.beginTransaction(); await Promise.all(records.map((record) => add(record))); await writer.commitTransaction();
    }`;

  expect(mainRulesIn(code)).toEqual([]);
});

it('is silent on the transaction of an imported object whose class is no client', () => {
  const project = new TestProject({
    'package.json': '{}',
    'bus.js': "import { Bus } from './missing.js'; export const bus = new Bus();",
    'main.js': `import { bus } from './bus.js';
      export async function add(record) {
        const tx = await bus.transaction();
        try { await tx.send(record); await tx.commit(); } catch (e) { if (e.type === 'PRODUCER_FENCED') throw e; }
      }`,
  });

  expect(project.lint('main.js')).toEqual([]);
});
