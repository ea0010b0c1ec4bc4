import { expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { reportCount } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const BEGIN = 'await producer.transaction();';
const SEND = "await producer.send({ topic: 'copies', messages: [{ value: message.value }] });";
const OFFSETS = 'await producer.sendOffsets({ consumer, topics });';
const COMMIT = 'await producer.commit();';

const copier = (
  body: string,
  setUp = '',
): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['b'] } });
const producer = kafka.producer({ 'transactional.id': 'copier' });
const consumer = kafka.consumer({ 'group.id': 'copier', 'enable.auto.commit': false });
${setUp}
async function copy({ topic, partition, message }) {
  const topics = [{ topic, partitions: [{ partition, offset: String(BigInt(message.offset) + 1n) }] }];
  ${body}
}
await producer.connect();
await consumer.run({ eachMessage: (payload) => copy(payload).catch(() => process.exit(1)) });`;

const WITHOUT_BEGIN = `${SEND} ${HERE}\n${OFFSETS}\n${COMMIT}`;

itTellsApart('valid-operation-order', [
  twins('a handler that commits, and never begins', copier, WITHOUT_BEGIN, BEGIN + WITHOUT_BEGIN),
  twins(
    'the offset of a skipped record without a transaction',
    (skip) =>
      copier(`if (!message.value) { ${skip} return; } ${HERE}\n${BEGIN} ${SEND} ${OFFSETS} ${COMMIT}`),
    OFFSETS,
    BEGIN + OFFSETS + COMMIT,
  ),
]);

it.each(['keep(producer);', 'context.producer = producer;'])(
  'accepts that handler after `%s`',
  (handOver) => {
    const project = new TestProject({
      'context.js': `let kept;
export const context = {};
export function keep(producer) { kept = producer; }
export const begin = () => (kept ?? context.producer).transaction();`,
      'copier.js': copier(WITHOUT_BEGIN, `import { context, keep } from './context.js'; ${handOver}`),
    });

    expect(project.lint('copier.js')).toEqual([]);
  },
);

const ORDER = 'valid-operation-order';
const CONFLUENT = "import { KafkaJS } from '@confluentinc/kafka-javascript';";
const SEND_MESSAGE = "await producer.send({ topic: 't', messages: [message] });";

it.each([
  [
    `if (!message.key) { ${SEND_MESSAGE} return; } await producer.transaction(); await producer.commit();`,
    '',
    1,
  ],
  [`if (!isOpen) { await producer.transaction(); isOpen = true; } else { ${SEND_MESSAGE} }`, '', 0],
  [`if (isOn()) await producer.transaction(); ${SEND_MESSAGE} await producer.commit();`, '', 0],
  [SEND_MESSAGE, 'for (;;) { await producer.transaction(); await pause(); await producer.commit(); }', 0],
])("reports a consumer's send only if no transaction can be open: %s %s", (handler, rest, count) => {
  expect(
    reportCount(
      ORDER,
      `${CONFLUENT} const kafka = new KafkaJS.Kafka({}); let isOpen = false;
const producer = kafka.producer({ 'transactional.id': 'a' }); await producer.connect();
await kafka.consumer({}).run({ eachMessage: async ({ message }) => { ${handler} } }); ${rest}`,
    ),
  ).toBe(count);
});

it.each([
  ['no file begins a transaction (knownMiss: a package may begin it, so it is not judged)', '', []],
  ['another file may begin one', "import { writer } from './bus.js'; await writer.transaction();", []],
])('judges a send on an imported producer if %s', (_, other, rules) => {
  const project = new TestProject({
    'package.json': JSON.stringify({ dependencies: { '@confluentinc/kafka-javascript': '^1.11.1' } }),
    'bus.js': `import { KafkaJS } from '@confluentinc/kafka-javascript';
      export const writer = new KafkaJS.Kafka().producer({ kafkaJS: { transactionalId: 'a' } });`,
    'notify.js':
      "import { writer } from './bus.js'; await writer.connect(); await writer.send({ topic: 'a', messages });",
    'other.js': other,
  });

  expect(project.lint('notify.js')).toEqual(rules);
});
