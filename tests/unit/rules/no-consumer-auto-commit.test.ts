import { expect, it } from 'vitest';
import { noConsumerAutoCommit } from '../../../src/rules/no-consumer-auto-commit.ts';
import { KAFKA_MODULE, TestProject } from '../../harness/linted-project.ts';
import { RuleTester } from '../../harness/rule-tester.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';

const message = (advice: string): string =>
  `This consumer also commits its offsets automatically, outside the transaction, so an abort can lose input. Set ${advice}.`;

// Each program creates its consumer on line 2 and starts it on line 3.

const CHARGE = `async function charge({ topics }) {
  const tx = await producer.transaction();
  await tx.sendOffsets({ consumerGroupId: 'payments', topics });
  await tx.commit();
}`;

const withKafkajs = (options: string, settings = "groupId: 'payments'"): string =>
  kafkajs(`
const consumer = new Kafka({}).consumer({ ${settings} });
await consumer.run({ eachMessage: charge${options} });
${CHARGE}`);

const withConfluent = (settings: string): string =>
  confluent(`
const consumer = new KafkaJS.Kafka({}).consumer({ ${settings} });
await consumer.run({ eachMessage: charge });
${CHARGE.replace("consumerGroupId: 'payments'", 'consumer')}`);

const withRdkafka = (settings: string): string =>
  rdkafka(`
const consumer = new Kafka.KafkaConsumer({ 'group.id': 'payments'${settings} }, {});
export async function charge() {
  await begin();
  await promisify(producer.sendOffsetsToTransaction.bind(producer))(consumer.position(), consumer);
  await commit();
}`);

const withPlatformatic = (settings: string, options = ''): string =>
  platformatic(`
import { Consumer } from '@platformatic/kafka'; const consumer = new Consumer({ groupId: 'payments'${settings} });
for await (const message of await consumer.consume({ topics: ['orders']${options} })) {
  const tx = await producer.beginTransaction();
  await tx.addConsumer(consumer);
  await tx.addOffset(message);
  await tx.commit();
}`);

const ADVICE = {
  kafkajs: '`autoCommit: false` in the options of `run()`',
  confluent: "`autoCommit: false` in the consumer's `kafkaJS` options",
  native: "`'enable.auto.commit': false` in the consumer's options",
  platformatic: '`autocommit: false` in the options of `consume()`',
};

const reported = (name: string, advice: string, line: number, code: string, output: string) => ({
  name,
  code,
  errors: [
    {
      messageId: 'enabled',
      message: message(advice),
      line,
      suggestions: [
        {
          messageId: 'switchOff',
          desc: `Set ${advice.slice(0, advice.indexOf(' in '))}. Records are duplicated after a restart unless you commit the offsets of every topic and record.`,
          output,
        },
      ],
    },
  ],
});

new RuleTester().run('no-consumer-auto-commit', noConsumerAutoCommit, {
  valid: Object.entries({
    'kafkajs: off': withKafkajs(', autoCommit: false'),
    'kafkajs: an unknown value': withKafkajs(', autoCommit: globalThis.config.autoCommit'),
    'kafkajs: unknown options': withKafkajs(', ...globalThis.config'),
    'kafkajs: a consumer of another group': withKafkajs('', "groupId: 'audit'"),
    'Confluent: off': withConfluent("kafkaJS: { groupId: 'payments', autoCommit: false }"),
    'Confluent: off by the native key': withConfluent(
      "'enable.auto.commit': false, kafkaJS: { groupId: 'payments' }",
    ),
    'Confluent: unknown settings': withConfluent('kafkaJS: globalThis.config'),
    'node-rdkafka: off': withRdkafka(", 'enable.auto.commit': false"),
    'node-rdkafka: off by a string': withRdkafka(", 'enable.auto.commit': 'false'"),
    'node-rdkafka: no stored offsets': withRdkafka(", 'enable.auto.offset.store': false"),
    'node-rdkafka: unknown settings': withRdkafka(', ...globalThis.config'),
    'Platformatic: off in the constructor': withPlatformatic(', autocommit: false'),
    'Platformatic: off in consume': withPlatformatic(', autocommit: true', ', autocommit: false'),
  }).map(([name, code]) => ({ name, code })),
  invalid: [
    reported('kafkajs: the default', ADVICE.kafkajs, 3, withKafkajs(''), withKafkajs(', autoCommit: false')),
    reported(
      'kafkajs: on',
      ADVICE.kafkajs,
      3,
      withKafkajs(', autoCommit: true'),
      withKafkajs(', autoCommit: false'),
    ),
    reported(
      'kafkajs: off where the client does not look',
      ADVICE.kafkajs,
      3,
      withKafkajs('', "groupId: 'payments', autoCommit: false"),
      withKafkajs(', autoCommit: false', "groupId: 'payments', autoCommit: false"),
    ),
    reported(
      'Confluent: the default',
      ADVICE.confluent,
      2,
      withConfluent("kafkaJS: { groupId: 'payments' }"),
      withConfluent("kafkaJS: { groupId: 'payments', autoCommit: false }"),
    ),
    reported(
      'Confluent: the default, without a kafkaJS block',
      ADVICE.native,
      2,
      withConfluent("'group.id': 'payments'"),
      withConfluent("'group.id': 'payments', 'enable.auto.commit': false"),
    ),
    reported(
      "Confluent: the default, with only the client's kafkaJS block",
      ADVICE.native,
      2,
      withConfluent("'group.id': 'payments'").replace(
        'Kafka({}).consumer',
        'Kafka({ kafkaJS: {} }).consumer',
      ),
      withConfluent("'group.id': 'payments', 'enable.auto.commit': false").replace(
        'Kafka({}).consumer',
        'Kafka({ kafkaJS: {} }).consumer',
      ),
    ),
    reported(
      'Confluent: on by the native key, which overrides the other',
      ADVICE.native,
      2,
      withConfluent("'enable.auto.commit': true, kafkaJS: { autoCommit: false }"),
      withConfluent("'enable.auto.commit': false, kafkaJS: { autoCommit: false }"),
    ),
    reported(
      'node-rdkafka: the default',
      ADVICE.native,
      2,
      withRdkafka(''),
      withRdkafka(", 'enable.auto.commit': false"),
    ),
    reported(
      'node-rdkafka: offsets that the program stores',
      ADVICE.native,
      2,
      `${withRdkafka(", 'enable.auto.offset.store': false")} consumer.on('data', (message) => consumer.offsetsStore([message]));`,
      `${withRdkafka(", 'enable.auto.offset.store': false, 'enable.auto.commit': false")} consumer.on('data', (message) => consumer.offsetsStore([message]));`,
    ),
    reported(
      'Platformatic: the default',
      ADVICE.platformatic,
      3,
      withPlatformatic(''),
      withPlatformatic('', ', autocommit: false'),
    ),
    reported(
      'Platformatic: an interval in the constructor',
      "`autocommit: false` in the consumer's options",
      2,
      withPlatformatic(', autocommit: 1000'),
      withPlatformatic(', autocommit: false'),
    ),
  ],
});

it('reports the consumer when the offsets are sent in another file', () => {
  const project = new TestProject({
    'charge.js': `${KAFKA_MODULE}\nexport ${CHARGE}`,
    'main.js': `import { Kafka } from 'kafkajs';
import { charge } from './charge.js';
await new Kafka({}).consumer({ groupId: 'payments' }).run({ eachMessage: charge });`,
  });

  expect(project.messages('main.js').filter(({ messageId }) => messageId === 'enabled')).toMatchObject([
    { line: 3, message: message(ADVICE.kafkajs) },
  ]);
  expect(project.lint('charge.js')).not.toContain('no-consumer-auto-commit');
});

it.each([
  ["kafkaJS: { groupId: 'payments' }", ADVICE.confluent],
  ["'group.id': 'payments'", ADVICE.native],
])(
  'reports where the offsets are sent when another file creates the consumer with %s',
  (settings, advice) => {
    const project = new TestProject({
      'kafka.js': `${confluent('')}
export const consumer = new KafkaJS.Kafka({}).consumer({ ${settings} });
export { producer };`,
      'charge.js': `import { consumer, producer } from './kafka.js';
export ${CHARGE.replace("consumerGroupId: 'payments'", 'consumer')}`,
    });

    expect(project.messages('charge.js')).toMatchObject([
      { line: 4, message: `${message(advice)} (cause: kafka.js:2)` },
    ]);
  },
);
