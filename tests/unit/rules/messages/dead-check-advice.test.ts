import { describe, expect, it } from 'vitest';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.ts';
import { lint } from '../../../harness/lint.ts';
import { begunPublisher } from '../../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../../harness/reports.ts';

const around = (operation: string, check: string): string => `
export async function run(messages) {
  try {
    ${operation}
  } catch (error) {
    if (${check}) console.warn(error);
    throw error;
  }
}`;

const kafkajsSend = (check: string): string =>
  kafkajs(`import { KafkaJSRequestTimeoutError } from 'kafkajs'; const tx = await producer.transaction();
  ${around("await tx.send({ topic: 'orders', messages });", check)}`);

it.each([
  [
    "another client's flag",
    rdkafka(around('await commit();', 'error.retriable')),
    'node-rdkafka does not set `retriable` here. Check `isRetriable`.',
  ],
  [
    "the broker's code where librdkafka has its own",
    rdkafka(around('await commit();', 'error.code === 90')),
    'node-rdkafka never sets `code` to 90 here. Check for `CODES.ERRORS.ERR__FENCED`.',
  ],
  [
    'a type of kafkajs with the Confluent client',
    confluent(around('await producer.commit();', "error.type === 'PRODUCER_FENCED'")),
    "@confluentinc/kafka-javascript never sets `type` to 'PRODUCER_FENCED' here. Check `code` for `KafkaJS.ErrorCodes.ERR__FENCED`.",
  ],
  [
    'a type of kafkajs with Platformatic',
    platformatic(
      `const tx = await producer.beginTransaction(); ${around('await tx.commit();', "error.type === 'PRODUCER_FENCED'")}`,
    ),
    "@platformatic/kafka never sets `type` to 'PRODUCER_FENCED' here. Use `findBy('apiId', 'PRODUCER_FENCED')`.",
  ],
  [
    'a misspelled type that is also wrapped',
    kafkajsSend("error.type === 'NOT_LEADER_OR_FOLLOWER'"),
    "kafkajs never sets `type` to 'NOT_LEADER_OR_FOLLOWER' here. Check `cause.type` for 'NOT_LEADER_FOR_PARTITION'.",
  ],
  [
    'a class that is wrapped',
    kafkajsSend('error instanceof KafkaJSRequestTimeoutError'),
    "kafkajs never throws `KafkaJSRequestTimeoutError` here. Check the error's `cause`.",
  ],
])('names what to check instead of %s', (_, code, message) => {
  const reports = lint(code, 'program.mjs').filter(({ rule }) => rule === 'no-dead-error-check');

  expect(reports.map((report) => report.message)).toEqual([message]);
});

it.each([
  "new Set(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']).has(error.type)",
  "error.type === 'INVALID_PRODUCER_EPOCH' || error.type === 'PRODUCER_FENCED'",
])('does not ask for a value that the check has already: %s', (check) => {
  expect(
    lint(kafkajsSend(check), 'program.js')
      .map(({ message }) => message)
      .slice(1),
  ).toEqual([
    "kafkajs never sets `type` to 'PRODUCER_FENCED' here. Remove this comparison: the same condition already covers 'INVALID_PRODUCER_EPOCH'.",
  ]);
});

describe('a check that is never true', () => {
  const checking = (operation: string, check: string): string =>
    begunPublisher(
      `try { await tx.${operation}; } catch (error) { if (${check}) console.warn(error); throw error; }`,
    );
  const EPOCH = "'INVALID_PRODUCER_EPOCH'";
  const CONFLUENT = '@confluentinc/kafka-javascript does not set';

  it.each([
    [
      kafkajs(checking('commit()', `error.cause?.type === ${EPOCH}`)),
      `kafkajs never sets \`cause.type\` to ${EPOCH} here. This error is not wrapped: check \`type\` of the error itself.`,
    ],
    [
      confluent(checking('commit()', 'error.retriable')),
      `${CONFLUENT} \`retriable\` here. Check \`code\` for \`KafkaJS.ErrorCodes.ERR__TIMED_OUT\`.`,
    ],
    [
      confluent(checking('commit()', 'error.fatal')),
      `${CONFLUENT} \`fatal\` here. Check \`code\` for \`KafkaJS.ErrorCodes.ERR__FENCED\`. Treat unknown errors as fatal too.`,
    ],
    [
      confluent(checking('send(record)', 'error.abortable')),
      `${CONFLUENT} \`abortable\` here. Abort after every error before the commit, without this check.`,
    ],
  ])('is given one that works: case %#', (code, message) => {
    expect(messagesFrom('no-dead-error-check', code)).toEqual([message]);
  });
});
