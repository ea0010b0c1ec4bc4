import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import {
  javaTransaction,
  mainRulesIn,
  RESEND,
  RESEND_OR_LOG,
  SWALLOWED,
} from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const methods = (write: (name: string) => string): string =>
  ['beginTransaction', 'send', 'commitTransaction', 'abortTransaction'].map(write).join('\n');
const instanceOf = (name: string, body: string): string =>
  `class ${name} { ${body} } const producer = new ${name}();`;
const DECLARED = methods((name) => `${name}(record?: object): Promise<void>;`);
const EMPTY = methods((name) => `async ${name}() {}`);
const REMOTE = methods((name) => `async ${name}(record) { await this.call('${name}', record); }`);
const proxy = (call: string): string =>
  instanceOf('KafkaProducerProxy', `${REMOTE} async call(name, body) { ${call} }`);

it.each([
  ['a declared class', `declare ${instanceOf('KafkaProducer', DECLARED)}`],
  [
    'an abstract class',
    `abstract class Producer { ${methods((name) => `abstract ${name}(): void;`)} } declare const producer: Producer;`,
  ],
  ['a stub', instanceOf('Fake', EMPTY)],
  ['an object', `const producer = { ${methods((name) => `${name}: () => console.log('${name}'),`)} };`],
  [
    'a stub that sleeps and throws',
    `const sleep = () => new Promise((done) => setTimeout(done, 5));
    ${instanceOf(
      'FlakyProducer',
      methods(
        (name) => `async ${name}() { await sleep(); if (Math.random() < 0.5) throw new TimeoutException(); }`,
      ),
    )}`,
  ],
  ['a proxy', proxy('await fetch(name, { body });')],
  [
    'a proxy that translates its errors',
    proxy('try { await fetch(name, { body }); } catch (e) { throw translate(e); }'),
  ],
])('takes %s for a producer', (_name, producer) => {
  expect(mainRulesIn(producer + javaTransaction(RESEND_OR_LOG))).toEqual([RESEND, SWALLOWED]);
  expect(lint(producer + javaTransaction('process.exit(1);'), 'program.ts')).toEqual([]);
});

it.each(['{}', '{ "dependencies": { "kafkajs": "2" } }'])(
  'follows an imported stub with the manifest %s',
  (manifest) => {
    const project = new TestProject({
      'package.json': manifest,
      'fake.js': `${instanceOf('KafkaProducer', EMPTY)} export { producer };`,
      'main.js': `import { producer } from './fake.js'; ${javaTransaction(RESEND_OR_LOG)}`,
    });

    expect(project.lint('main.js')).toEqual([SWALLOWED, RESEND]);
  },
);

it.each([
  ['JMS', `declare ${instanceOf('JmsProducer', DECLARED)}`],
  ['Pulsar', instanceOf('PulsarProducer', EMPTY)],
  ['a SQL interface', `interface SqlConnection { ${DECLARED} } declare const producer: SqlConnection;`],
  ['an outbox in SQL', proxy('await this.pool.query(name, body);')],
  ['an outbox in MongoDB', proxy('await this.session.startTransaction();')],
  ['a proxy that does not show Kafka', proxy('await fetch(name);').replaceAll('Kafka', '')],
  [
    'a proxy that recovers in a handler',
    proxy('try { await fetch(name); } catch (e) { this.session = undefined; throw e; }'),
  ],
  [
    'a proxy that recovers after a status',
    proxy('if (!(await fetch(name)).ok) { await this.restart(); throw new Error(name); }'),
  ],
])('is silent on %s', (_name, producer) => {
  expect(lint(producer + javaTransaction(RESEND_OR_LOG), 'program.ts')).toEqual([]);
});

it.each([
  'await restartApplication();',
  'await producer.restart();',
  'await producer.close();',
  'producer = new KafkaProducer();',
])('accepts `%s` as the recovery of a stub', (recovery) => {
  const code = `class KafkaProducer { ${EMPTY} restart() {} close() {} } let producer = new KafkaProducer();
    declare function restartApplication(): void; ${javaTransaction(recovery)}`;

  expect(lint(code, 'program.ts')).toEqual([]);
});

it.each(['producer = new KafkaProducer();', 'isRunning = false;'])(
  'accepts a loop over a stub whose restart() runs `%s`',
  (body) => {
    const code = `class KafkaProducer { ${EMPTY} } let producer = new KafkaProducer(), isRunning = true;
      function restart() { ${body} } ${javaTransaction('restart();').replace('export ', '')}
      export async function run(records) { for (const record of records) { if (!isRunning) break; await publish(record); } }`;

    expect(lint(code, 'program.ts')).toEqual([]);
  },
);

it('judges a readable restart() by its body, which only logs', () => {
  const code = `${instanceOf('KafkaProducer', EMPTY)} function restart() { console.log('restarting'); }`;

  expect(mainRulesIn(code + javaTransaction('restart();'))).toEqual([SWALLOWED]);
});
