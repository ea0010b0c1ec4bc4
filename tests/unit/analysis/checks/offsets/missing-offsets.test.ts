import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const consuming = (value: string, more: string, handler = 'eachMessage'): string => `${KAFKAJS}
import { render, commitInput } from 'labels';
const producer = make(), consumer = kafka.consumer({ groupId: 'g' });
await producer.connect();
await consumer.run({ autoCommit: false, async ${handler}(payload) {
  try {
    const value = ${value};
    const tx = await producer.transaction();
    await tx.send({ topic: 'out', messages: [{ value }] }); ${more}
    await tx.commit();
  } catch { process.exit(1); }
} });`;

const OFFSETS = "await tx.sendOffsets({ consumerGroupId: 'g', topics: render.offsetsAfter(payload) });";

itTellsApart(
  'require-matching-offsets',
  [
    ['await render(payload)', 'eachMessage'],
    ['JSON.stringify(payload)', 'eachMessage'],
    ['render({ ...payload, at: 1 })', 'eachMessage'],
    ['render(payload)', 'eachBatch'],
    ['render(payload.batch)', 'eachBatch'],
  ].map(([value = '', handler]) =>
    twins(`${value} in ${handler ?? ''}`, (more) => consuming(value, more, handler), HERE, OFFSETS),
  ),
);

it.each([
  ['uses only the topic and the partition', consuming('render(payload.topic, payload.partition)', '')],
  ['uses only the topic of a batch', consuming('render(payload.batch.topic)', '', 'eachBatch')],
  ['only logs the payload', consuming("'tick'", 'console.log(payload);')],
  ['gives the transaction to unknown code', consuming('render(payload)', 'await commitInput(tx, payload);')],
])('accepts a handler that %s', (_, code) => {
  expect(lint(code, 'program.js')).toEqual([]);
});

itTellsApart('require-matching-offsets', [
  twins(
    'input that one of several async functions returns',
    (more) =>
      `import { match } from 'ts-pattern'; ${consuming(
        "await match(payload.topic).with('logins', async () => payload.message.key).otherwise(async () => payload.message.value)",
        more,
      )}`,
    HERE,
    OFFSETS,
  ),
]);
