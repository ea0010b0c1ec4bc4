import { describe, expect, it } from 'vitest';
import { confluent } from '../../../../harness/client-preludes.ts';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { eachBatch, pipeline, pipelineOffsets, sendOffsets } from '../../../../harness/programs/batches.ts';
import { idsAndMessagesFrom, messageTextsFrom } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

describe('a method that a transaction does not have', () => {
  const using = (work: string): string => `${KAFKAJS}
import { instrument, wrap } from 'tracing';
const producer = make();
export async function publish(messages) {
  ${transaction(work)}
}`;
  const SEND = "await tx.send({ topic: 't', messages });";

  itTellsApart('valid-transaction-call', [
    twins('an invented send', using, `await tx.publish({ topic: 't', messages }); ${HERE}`, SEND),
    twins('a second begin', using, `await tx.begin(); ${SEND} ${HERE}`, `await tx.begin?.(); ${SEND}`),
  ]);

  it.each([
    [
      'is assigned',
      using(`tx.publish = (record) => tx.send(record); await tx.publish({ topic: 't', messages });`),
    ],
    ['is copied onto it', using(`Object.assign(tx, { flush: async () => {} }); ${SEND} await tx.flush();`)],
    ['unknown code may have added', using(`instrument(tx); ${SEND} tx.annotate('sent');`)],
    ['is tested for', using(`${SEND} if (typeof tx.flush === 'function') await tx.flush();`)],
    ['every object has', using(`${SEND} tx.hasOwnProperty('id');`)],
    ['a wrapper may have', using(`${SEND} await tx.flush();`).replace('= make()', '= wrap(make())')],
    [
      'a producer that is only typed may have',
      `import type { Producer } from 'kafkajs';
      export async function publish(producer: Producer, messages) { ${transaction(`${SEND} await (tx as any).flush();`)} }`,
    ],
  ])('accepts one that %s', (_, code) => {
    expect(lint(code, 'program.ts')).toEqual([]);
  });

  it('names the methods to call, and offers no fix', () => {
    const [message, ...others] = messagesOf(using('await tx.publish(messages);'), 'program.js', 'all').filter(
      ({ ruleId }) => !ruleId?.endsWith('no-unrecovered-producer'),
    );

    expect(message?.message).toBe(
      'kafkajs has no `publish()` on this object. The transaction has already begun. Call `send()` to add records to it, and `commit()` or `abort()` to end it.',
    );
    expect([message?.fix, message?.suggestions, others]).toEqual([undefined, undefined, []]);
  });
});

describe('the group id of a batch', () => {
  const messagesFor = (group: string): string[] =>
    lint(eachBatch({ work: sendOffsets(undefined, `consumerGroupId: ${group}`) }), 'program.mjs')
      .filter(({ rule }) => rule === 'valid-transaction-call')
      .map(({ message }) => message);

  it.each(['consumerGroupId', 'groupId'])('is undefined as `%s`', (name) => {
    expect(messagesFor(`batch.${name}`)).toEqual([
      `There is no \`${name}\` on that object, so \`sendOffsets()\` gets \`undefined\`. It takes \`{ consumerGroupId, topics: [{ topic, partitions: [{ partition, offset }] }] }\`.`,
    ]);
  });

  it.each(["batch.consumerGroupId ?? 'payments'", 'consumer.groupId || process.env.GROUP'])(
    'may have a fallback: %s',
    (group) => {
      expect(messagesFor(group)).toEqual([]);
    },
  );
});

it('valid-transaction-call reports a group id that is undefined on every path', () => {
  const withGroup = (group: string): unknown[] =>
    idsAndMessagesFrom('valid-transaction-call', pipeline(pipelineOffsets(undefined, group)));

  expect(withGroup('options.group')).toEqual([
    [
      'noGroup',
      '`consumerGroupId` has no value here, so `sendOffsets()` fails. Pass the `groupId` that the consumer was created with.',
    ],
  ]);
  expect(withGroup("batch.topic ? 'g' : undefined")).toEqual([]);
  expect(withGroup('process.env.GROUP')).toEqual([]);
});

it("reports Confluent's `uncommittedOffsets()`, which always throws", () => {
  const code =
    confluent(`const consumer = new KafkaJS.Kafka().consumer({ kafkaJS: { groupId: 'g', autoCommit: false } });
    await consumer.run({ async eachBatch({ batch, resolveOffset, uncommittedOffsets }) {
      const tx = await producer.transaction();
      resolveOffset(batch.lastOffset());
      await tx.sendOffsets({ consumer, topics: uncommittedOffsets().topics });
      await tx.commit();
    } });`);

  expect(messageTextsFrom('valid-transaction-call', code)).toEqual([
    '@confluentinc/kafka-javascript does not implement `uncommittedOffsets()`, so this always throws. Send `String(BigInt(message.offset) + 1n)` as the offset, for the last record of this transaction.',
  ]);
});

describe("a transaction's send", () => {
  const sending = (record: string): string => `${KAFKAJS}
const producer = make();
export async function publish(messages, defaults) {
  ${transaction(`await tx.send(${record});`)}
}`;

  itTellsApart('valid-transaction-call', [
    twins('one without a topic', sending, `{ messages } ${HERE}`, '{ ...defaults, messages }'),
  ]);
});
