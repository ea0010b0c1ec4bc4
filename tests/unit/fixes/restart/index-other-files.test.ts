// "Restart the transaction" is no autofix if another file may act on the transaction.

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { project } from '../../../harness/temporary-project.ts';
import { offersOf, EDITOR_RESTART } from '../../../harness/offered.ts';

const PUBLISH = `import { producer } from './kafka.js';
export async function publish(record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (error) {
    if (error.name !== 'TimeoutException') throw error;
    await producer.send(record);
  }
  await producer.commitTransaction();
}`;

const GIVEN = PUBLISH.replace(/^import.*/, '').replace('publish(record)', 'publish(producer, record)');

const KAFKA = `import { createProducer } from '@acme/kafka';
export const producer = createProducer();
await producer.initTransactions();`;

const ABORTS_AFTER_FAILED_BEGIN = `export async function refund(record) {
  try {
    await producer.beginTransaction();
    await producer.send(record);
    await producer.commitTransaction();
  } catch (error) {
    await producer.abortTransaction();
    throw error;
  }
}`;
const BEGIN_IN_TRY = /(try \{)\s+(await producer.beginTransaction\(\);)/;

function summaryOf(other: string, code = PUBLISH): string {
  const isAlone = other === '' && !code.includes('./kafka.js');
  const files = { 'publish.js': code, ...(!isAlone && { 'kafka.js': KAFKA, 'other.js': other }) };
  const cwd = project({ 'package.json': '{ "private": true }', ...files });
  const [offer] = offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd);
  if (!offer) throw new Error('The resend is not reported');
  return offer.summary;
}

const hasAutofix = (other: string, code?: string): boolean => summaryOf(other, code) === 'autofix';

it.each<[string, string]>([
  [
    'a listener sends with the producer',
    `import { producer } from './kafka.js';
    process.on('warning', (warning) => producer.send({ topic: 'audit', value: warning.message }));`,
  ],
  [
    'a file sends with the producer under another name',
    `import { producer as auditProducer } from './kafka.js';
    export const audit = (record) => auditProducer.send(record);`,
  ],
  [
    'a caller aborts',
    `import { producer } from './kafka.js';
    import { publish } from './publish.js';
    export const tryPublish = (record) => publish(record).catch(() => producer.abortTransaction());`,
  ],
  [
    'another transaction is aborted after a failed begin',
    `import { producer } from './kafka.js';\n${ABORTS_AFTER_FAILED_BEGIN}`,
  ],
  [
    'a listener sends a batch with the producer',
    `import { producer } from './kafka.js';
    process.on('warning', ({ message }) => producer.sendBatch([{ topic: 'audit', value: message }]));`,
  ],
  [
    'a file produces with the producer',
    `import { producer } from './kafka.js';
    export const audit = (value) => producer.produce('audit', value);`,
  ],
  [
    'a file rolls back after a begin of its own',
    `import './publish.js';
    export async function probe(link) { await link.beginTransaction(); await link.rollback(); }`,
  ],
  [
    'a wrapper aborts under another name',
    `import './publish.js';
    export class Bus {
      cancel() { return this.producer.abortTransaction(); }
    }`,
  ],
  [
    'a method that is itself called send() sends with the producer',
    `import { producer } from './kafka.js';
    export const metrics = { send: (sample) => producer.send(sample) };`,
  ],
  [
    'a file sends under a name that does not say producer',
    `import { producer as bus } from './kafka.js';
    export const note = (record) => bus.send(record);`,
  ],
  [
    'a class sends with a client that it is given',
    `import { producer } from './kafka.js';
    class Audit { constructor(client) { this.client = client; } log(entry) { return this.client.send(entry); } }
    export const audit = new Audit(producer);`,
  ],
  [
    'a function sends with an argument',
    `import './kafka.js';
    export const audit = (sink, res) => sink.send('audit');`,
  ],
  [
    'a route sends with a producer that its response holds',
    `import './kafka.js';
    export const audit = (req, res) => res.locals.producer.send('audit');`,
  ],
  [
    'a file binds send()',
    `import { producer } from './kafka.js';
    export const audit = producer.send.bind(producer);`,
  ],
  [
    'a caller rolls back',
    `import { producer } from './kafka.js';
    export const cancel = () => producer.rollbackTransaction();`,
  ],
  ...[
    'if (!isOpen) await producer.beginTransaction();',
    'isOpen || (await producer.beginTransaction());',
    'await producer.beginTransaction().catch(() => {});',
    'await database.beginTransaction();',
  ].map((begin): [string, string] => [
    `a file sends after \`${begin}\``,
    `import { producer } from './kafka.js';
    export async function note(record, isOpen, database) {
      ${begin}
      await producer.send(record);
    }`,
  ]),
  [
    'a file with a transaction cannot be parsed',
    `import { producer } from './kafka.js';
    await producer.beginTransaction(;`,
  ],
  [
    'a wrapper sends and aborts',
    `import './publish.js';
    export class Bus {
      send(record) { return this.producer.send(record); }
      abortTransaction() { return this.producer.abortTransaction(); }
    }`,
  ],
  [
    'a file gives the producer to a package',
    `import { createLogger } from '@acme/kafka-logger';
    import { producer } from './kafka.js';
    export const logger = createLogger({ producer, topic: 'audit' });`,
  ],
  [
    'a file destructures send()',
    `import { producer } from './kafka.js';
    const { send } = producer;
    export const audit = (value) => send({ topic: 'audit', value });`,
  ],
])('only suggests the restart if %s', (_name, other) => {
  expect(summaryOf(other)).toContain(EDITOR_RESTART);
});

it('does not restart if another function of the file aborts after a failed begin', () => {
  expect(summaryOf('', `${PUBLISH}\n${ABORTS_AFTER_FAILED_BEGIN}`)).not.toMatch(/^autofix|begin a new one/);
  expect(summaryOf('', `${PUBLISH}\n${ABORTS_AFTER_FAILED_BEGIN.replace(BEGIN_IN_TRY, '$2 $1')}`)).toContain(
    EDITOR_RESTART,
  );
});

it("does not restart if a listener in the file sends a batch on its function's producer", () => {
  const code = (method: string): string => `${GIVEN}
  export function wire(producer, bus) { bus.on('audit', (records) => producer.${method}(records)); }`;

  expect(hasAutofix('', code('sendBatch'))).toBe(false);
  expect(hasAutofix('', code('partitionsFor'))).toBe(true);
});

it('does not restart if an importer can abort through a helper of the file', () => {
  const code = `${PUBLISH}\nexport const rollBack = () => producer.abortTransaction();`;
  const caller = `import { publish, rollBack } from './publish.js';
  export const tryPublish = (record) => publish(record).catch(rollBack);`;

  expect(hasAutofix(caller, code)).toBe(false);
  expect(hasAutofix(caller, code.replace(/^import.*/, KAFKA.replace('export ', '')))).toBe(false);
});

it('does not restart if a function that is given a producer aborts after a failed begin', () => {
  const refund = ABORTS_AFTER_FAILED_BEGIN.replace('refund(record)', 'refund(producer, record)');

  expect(hasAutofix('', `${GIVEN}\n${refund}`)).toBe(false);
  expect(hasAutofix('', `${GIVEN}\n${refund.replace(BEGIN_IN_TRY, '$2 $1')}`)).toBe(true);
});

it.each([
  ['a class without an abort', 'export class Bus { beginTransaction() {} send() {} rollback() {} }'],
  ['a class with an abort', 'export class Bus { beginTransaction() {} send() {} abortTransaction() {} }'],
  [
    'a class, and another has the abort',
    'export class Link { beginTransaction() {} } export class Job { abortTransaction() {} }',
  ],
  ['an object', 'export const bus = { beginTransaction: () => client.begin() };'],
  ['a module', 'export const beginTransaction = () => client.begin();'],
  ['a CommonJS module', 'exports.beginTransaction = () => client.begin();'],
  [
    'a list of names',
    "for (const name of ['beginTransaction', 'revert']) bus[name] = promisify(client[name]);",
  ],
])('suggests the restart if the project implements the producer as %s', (_name, wrapper) => {
  expect(summaryOf(`import './publish.js'; ${wrapper}`, GIVEN)).toContain(EDITOR_RESTART);
  expect(summaryOf('', `${GIVEN}\n${wrapper}`)).toBe(EDITOR_RESTART);
});

it('suggests the restart for an object that has only some methods of a client', () => {
  const code = PUBLISH.replace(
    /^import.*/,
    'const { abortTransaction, ...rest } = connect(); const producer = { ...rest };',
  );

  expect(summaryOf('', code)).toContain(EDITOR_RESTART);
});

describe('a begin without `await`', () => {
  const code = PUBLISH.replace('await producer.begin', 'producer.begin');
  const caller = (body: string): string => `import { publish } from './publish.js';
    export async function flush(buffer) { ${body} }`;

  it.each([
    'const done = publish(buffer); buffer.length = 0; return done;',
    'try { return publish(buffer); } finally { buffer.length = 0; }',
    'const send = publish; const done = send(buffer); buffer.length = 0; return done;',
  ])('gets only a suggestion, because a caller may run `%s`', (body) => {
    expect(summaryOf(caller(body), code)).toBe(EDITOR_RESTART);
  });

  it.each(['isBusy = true;', 'const release = lock.take();'])(
    'gets no autofix if `%s` follows it',
    (statement) => {
      expect(hasAutofix('', `export let isBusy;\n${code.replace('try {', `${statement} try {`)}`)).toBe(
        false,
      );
    },
  );
});

it.each([
  [
    'a JSDoc type lacks abortTransaction()',
    '/** @param {{ beginTransaction(): Promise<void>, revert(): Promise<void> }} producer */',
    'revert',
    'abortTransaction',
  ],
  [
    'abortTransaction() has a parameter in a JSDoc type',
    '/** @typedef {object} Link\n * @property {(why: string) => Promise<void>} abortTransaction */\n/** @param {Link} producer */',
    'why: string',
    '',
  ],
  [
    'another function rolls its own transaction back',
    'export async function reset(producer) { await producer.beginTransaction(); await producer.rollbackTransaction(); }',
    'rollback',
    'abort',
  ],
  ['a JSDoc type cannot be read', "/** @param {import('./link.js').Link} producer */", /\{.*\}/, '{any}'],
])('offers no restart if %s', (_name, declaration, cause, replacement) => {
  expect(summaryOf('', declaration + GIVEN)).not.toMatch(/^autofix|begin a new one/);
  expect(summaryOf('', declaration.replace(cause, replacement) + GIVEN)).toBe('autofix');
});

it.each(['rollbackTransaction', 'rollback'])(
  'has no autofix if an importer calls `%s()` on what it passes',
  (abort) => {
    const code = PUBLISH.replace(/^import.*/, '').replace('(record) {', '(producer, record) {');
    const caller = (handler: string): string => `import { publish } from './publish.js';
    export const save = (client, record) => publish(client, record).catch(() => ${handler});`;

    expect(hasAutofix(caller(`client.${abort}()`), code)).toBe(false);
  },
);
