/* Mistakes in the settings and offsets of a pipeline, each beside the correct programs that resemble it. */
import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.js';

/** The id and the text of each message of one rule. */
const said = (rule: string, code: string): unknown[] =>
  messagesOf(code, 'a.ts').flatMap(({ ruleId, messageId, message }) =>
    ruleId === null || ruleId.endsWith(rule) ? [[messageId, message]] : [],
  );

const SEND = "await tx.send({ topic: 'out', messages: batch.messages });";
const offsets = (offset = 'String(Number(batch.lastOffset()) + 1)', group = "'g'"): string =>
  `await tx.sendOffsets({ consumerGroupId: ${group}, topics: [{ topic: 'in', partitions: [{ partition: 0, offset: ${offset} }] }] });`;
const pipeline = (work: string, source = "'main:9092'"): string => `import { Kafka } from 'kafkajs';
  import { validate } from 'schemas';
  const options = { topic: 'in' };
  const producer = new Kafka({ brokers: ['main:9092'] }).producer({ transactionalId: 't' });
  const consumer = new Kafka({ brokers: [${source}] }).consumer({ groupId: 'g' });
  consumer.run({ autoCommit: false, async eachBatch({ batch, pause, resolveOffset }) {
    const tx = await producer.transaction();
    ${work}
    await tx.commit();
  } });`;

describe('require-matching-offsets', () => {
  const RULE = 'require-matching-offsets';

  it('reports the high watermark, unless it is a bound or the batch is skipped', () => {
    expect(said(RULE, pipeline(SEND + offsets('batch.highWatermark')))).toEqual([
      [
        'watermark',
        '`highWatermark` is the end of the partition, not of the batch, so this commits records that were never processed. Send `String(BigInt(batch.lastOffset()) + 1n)` as the offset.',
      ],
    ]);
    expect(
      said(RULE, pipeline(SEND + offsets('Math.min(batch.highWatermark, Number(batch.lastOffset()) + 1)'))),
    ).toEqual([]);
    expect(said(RULE, pipeline(offsets('batch.highWatermark')))).toEqual([]);
  });

  it('asks only for the offsets of the same cluster', () => {
    expect(said(RULE, pipeline(SEND))).toHaveLength(1);
    expect(said(RULE, pipeline(SEND, "'edge:9092'"))).toEqual([]);
    expect(said(RULE, pipeline(SEND, 'process.env.SOURCE'))).toEqual([]);
  });
});

describe('require-rewind-after-abort', () => {
  const RULE = 'require-rewind-after-abort';
  const LETTER = "await tx.send({ topic: 'invalid', messages: batch.messages });";
  const rejecting = (handler: string): string =>
    pipeline(`try { await validate(batch); } catch (error) { ${handler} return; } ${SEND} ${offsets()}`);

  it('reports a dead letter that is aborted', () => {
    expect(said(RULE, rejecting(`${LETTER} await tx.abort();`))).toEqual([
      [
        'deadLetter',
        'The abort also discards the record that this handler sends, and the next commit skips the input. Abort first, then send the dead letter and the offset in a new transaction.',
      ],
    ]);
  });

  it.each([
    `${LETTER} await tx.commit();`,
    `${LETTER} await tx.abort(); throw error;`,
    `${LETTER} await tx.abort(); consumer.seek(batch);`,
    `${LETTER.replace('tx', 'producer')} await tx.abort();`,
    `await tx.abort(); const next = await producer.transaction(); ${LETTER.replace('tx', 'next')} await next.commit();`,
  ])('accepts %s', (handler) => {
    expect(said(RULE, rejecting(handler))).toEqual([]);
  });

  it.each([
    ['setTimeout(pause(), 500);', 1],
    ['consumer.pause([options]); setTimeout(() => consumer.resume([options]), 500);', 1],
    ['pause();', 0],
    ['const resume = pause(); setTimeout(() => { consumer.seek(batch); resume(); }, 500);', 0],
  ])('does not take a pause for a rewind: %s', (pause, count) => {
    const work = `try { ${SEND} resolveOffset(batch.lastOffset()); ${offsets()} } catch (error) { await tx.abort(); ${pause} throw error; }`;

    expect(said(RULE, pipeline(work))).toHaveLength(count);
  });
});

it('valid-transaction-call reports a group id that is undefined on every path', () => {
  const withGroup = (group: string): unknown[] =>
    said('valid-transaction-call', pipeline(offsets(undefined, group)));

  expect(withGroup('options.group')).toEqual([
    [
      'noGroup',
      '`consumerGroupId` has no value here, so `sendOffsets()` fails. Pass the `groupId` that the consumer was created with.',
    ],
  ]);
  expect(withGroup("batch.topic ? 'g' : undefined")).toEqual([]);
  expect(withGroup('process.env.GROUP')).toEqual([]);
});

const CONFLUENT = "import { KafkaJS, Producer } from '@confluentinc/kafka-javascript';";

describe('valid-transactional-producer', () => {
  const RULE = 'valid-transactional-producer';

  it("reads the message time-out of node-rdkafka from the topics' settings", () => {
    const code = `import { Producer } from 'node-rdkafka';
      export const producer = new Producer({ 'transactional.id': 't' }, { 'message.timeout.ms': 5 * 60_000 });`;

    expect(said(RULE, code)).toEqual([
      [
        'longTimeout',
        '`message.timeout.ms` is above the transaction timeout of 60000 ms, so node-rdkafka refuses to connect this producer. Remove the setting, or raise `transaction.timeout.ms`.',
      ],
    ]);
  });

  it.each([
    ['', 1],
    ["'transaction.timeout.ms': 69_999", 1],
    ["'transaction.timeout.ms': 70_000", 0],
    ['kafkaJS: { transactionTimeout: 90_000 }', 0],
    ["'transaction.timeout.ms': Number(process.env.TIMEOUT)", 0],
  ])('compares a delivery time-out of 70 s with { %s }', (setting, count) => {
    const code = `${CONFLUENT} export const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't', 'delivery.timeout.ms': 70_000, ${setting} });`;

    expect(said(RULE, code)).toHaveLength(count);
  });
});

it.each([
  ['disconnect', 1],
  ['abort', 0],
])(
  "require-transaction-end judges Confluent's dropped handle where another function calls %s",
  (end, count) => {
    const code = `${CONFLUENT} const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
    export async function publish(batch) { const tx = await producer.transaction(); ${SEND} await tx.commit(); }
    export async function stop() { await producer.${end}(); }`;

    expect(said('require-transaction-end', code)).toHaveLength(count);
  },
);
