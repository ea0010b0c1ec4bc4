import { describe, expect, it } from 'vitest';
import { confluent, kafkajs } from '../../../../harness/client-preludes.ts';
import { eachBatch, pipelineOffsets, SEND } from '../../../../harness/programs/batches.ts';
import { idsAndMessagesFrom } from '../../../../harness/reports.ts';

const HELP =
  'Send `String(BigInt(message.offset) + 1n)` as the offset, for the last record of this transaction.';
const COUNTED = [
  'counted',
  `Offsets have gaps, so the batch's first offset plus a count can fall short, and a restart then duplicates output. ${HELP}`,
];
const FIRST_RECORD = [
  'firstRecord',
  `This offset covers only the start of the batch, so a restart duplicates the output of its other records. ${HELP}`,
];

const SEND_ALL = "await tx.send({ topic: 'out', messages: batch.messages });";
const SEND_MAPPED =
  "await tx.send({ topic: 'out', messages: batch.messages.map(({ value }) => ({ value })) });";
const SEND_EACH = `for (const message of batch.messages) ${SEND}`;
const FIRST = 'BigInt(batch.firstOffset())';

describe.each([
  ['kafkajs', kafkajs],
  ['Confluent', confluent],
])('with %s', (_, client) => {
  const reportsOf = (sends: string, offset: string): unknown[] =>
    idsAndMessagesFrom(
      'require-matching-offsets',
      eachBatch({ client, work: sends + pipelineOffsets(offset) }),
    );

  it.each([
    [SEND_ALL, `String(${FIRST} + BigInt(batch.messages.length))`, COUNTED],
    [SEND_EACH, '(Number(batch.firstOffset()) + batch.messages.length).toString()', COUNTED],
    [SEND_ALL, '`${parseInt(batch.messages[0].offset, 10) + batch.messages.length}`', COUNTED],
    [
      `let sent = 0; for (const message of batch.messages) { ${SEND} sent++; }`,
      `String(${FIRST} + BigInt(sent))`,
      COUNTED,
    ],
    [SEND_ALL, `String(${FIRST} + 1n)`, FIRST_RECORD],
    [SEND_MAPPED, `String(${FIRST} + 1n)`, FIRST_RECORD],
    [SEND_EACH, `String(${FIRST} + 1n)`, FIRST_RECORD],
  ])('reports `%s` with the offset %s', (sends, offset, report) => {
    expect(reportsOf(sends, offset)).toEqual([report]);
  });

  it.each([
    [SEND_ALL, 'String(BigInt(batch.lastOffset()) + 1n)'],
    [SEND_ALL, 'String(BigInt(batch.messages[batch.messages.length - 1].offset) + 1n)'],
    [SEND_ALL, `String(${FIRST} + (BigInt(batch.lastOffset()) - ${FIRST}) + 1n)`],
    [SEND_ALL, 'String(Math.max(Number(batch.firstOffset()), Number(batch.lastOffset())) + 1)'],
    [SEND_ALL, 'lookUp(batch.firstOffset(), batch.messages.length)'],
    [`const [message] = batch.messages; ${SEND}`, `String(${FIRST} + 1n)`],
    [`const message = batch.messages[0]; ${SEND}`, 'String(BigInt(message.offset) + 1n)'],
    [
      `let last = batch.firstOffset(); for (const message of batch.messages) last = message.offset; ${SEND_ALL}`,
      'String(BigInt(last) + 1n)',
    ],
  ])('accepts `%s` with the offset %s', (sends, offset) => {
    expect(reportsOf(sends, offset)).toEqual([]);
  });
});
