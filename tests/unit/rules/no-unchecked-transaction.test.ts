import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { ATOMICALLY, KAFKA_MODULE, TestProject, type Files } from '../../harness/linted-project.ts';

const RULE = 'no-unchecked-transaction';

const projectOf = (files: Files): TestProject => new TestProject(files, plugin.configs.strict);

const warningsIn = (files: Files, unsaved?: string): string[] =>
  projectOf(files)
    .messages('bus.js', {}, unsaved)
    .flatMap(({ ruleId, line, message }) => (ruleId?.endsWith(RULE) ? `${line} ${message}` : []));

const FROM_PACKAGE = `import { producer } from '@acme/bus';
export async function publish(record) {
  await producer.transaction(async (tx) => {
    await tx.send(record);
  });
}`;

it('warns of a producer from an unknown package, on the first line of the begin', () => {
  expect(projectOf({ 'bus.js': FROM_PACKAGE }).messages('bus.js')).toEqual([
    {
      ruleId: `kafka-transactions/${RULE}`,
      severity: 1,
      messageId: 'unchecked',
      message:
        "This transaction is not checked, because its producer comes from '@acme/bus', which is neither a Kafka client nor an installed package that depends on one. Install the dependencies, or describe that package in the setting `modules`.",
      line: 3,
      column: 9,
      endLine: 3,
      endColumn: 45,
    },
  ]);
});

it('warns at the begin, and not at each import, of an installed wrapper that cannot be read', () => {
  const files = {
    'package.json': JSON.stringify({ dependencies: { '@acme/bus': '1' } }),
    'node_modules/@acme/bus/package.json': JSON.stringify({
      name: '@acme/bus',
      main: 'gone.js',
      dependencies: { kafkajs: '2' },
    }),
  };

  expect(warningsIn({ ...files, 'bus.js': FROM_PACKAGE })).toEqual([
    expect.stringMatching(
      /^3 Transactions through '@acme\/bus' are not checked, because .* is missing or empty\./,
    ),
  ]);
  expect(
    warningsIn({ ...files, 'bus.js': "import { producer } from '@acme/bus'; await producer.connect();" }),
  ).toEqual([]);
});

it('warns of a package that gets the transaction', () => {
  const code = `${KAFKA_MODULE} import { fill } from 'orders'; ${ATOMICALLY.replace('work(tx)', 'fill(tx)')} await atomically();`;

  expect(warningsIn({ 'bus.js': code })).toEqual([
    "5 The transaction is not checked inside `fill()`, because 'orders' is not analysed. Make sure that it does not repeat a send or an abort, or drop their errors.",
  ]);
});

it.each([
  ['a package without a client', { 'package.json': JSON.stringify({ dependencies: { knex: '3' } }) }],
  ['a folder without a manifest', { 'package.json': '' }],
  ['a mention of Kafka in a comment', { 'package.json': '{}', 'bus.js': `// Not Kafka\n${FROM_PACKAGE}` }],
  ['another product', { 'bus.js': FROM_PACKAGE.replace('@acme/bus', 'pulsar-bus') }],
  ['a database', { 'bus.js': FROM_PACKAGE.replace('tx.send', 'tx.query') }],
])('gives no warning for %s', (_name, files) => {
  expect(warningsIn({ 'bus.js': FROM_PACKAGE, ...files })).toEqual([]);
});

it('gives no warning in a test file', () => {
  expect(projectOf({ 'bus.test.js': FROM_PACKAGE }).lint('bus.test.js')).toEqual([]);
});

const BEGINS = `${KAFKA_MODULE}\nexport const begin = () => producer.transaction();`;
const COMPLETES = `import { begin } from './bus.js';
export async function add(record) { const tx = await begin(); await tx.send(record); await tx.commit(); }`;

it('gives no warning for a begin that an importer follows, also while the file is edited', () => {
  expect(warningsIn({ 'bus.js': BEGINS })).toEqual([
    expect.stringContaining('no send, commit or abort was reached'),
  ]);
  expect(warningsIn({ 'bus.js': BEGINS, 'a.js': COMPLETES })).toEqual([]);
  expect(warningsIn({ 'bus.js': BEGINS, 'a.js': COMPLETES }, `\n${BEGINS}`)).toEqual([]);
});

it('leaves a line to the rule that reports it', () => {
  const code = `${KAFKA_MODULE}\nexport async function open() { await producer.transaction(); }`;

  expect(projectOf({ 'bus.js': code }).lint('bus.js')).toEqual(['valid-transaction-call']);
});
