// A fix that changes which error a consumer's handler throws can make the consumer deliver a record again.
import { expect, it } from 'vitest';
import { kafkajs } from '../../../harness/client-preludes.js';
import { offersOf } from '../../../harness/offered.js';
import { KAFKAJS } from '../../../harness/twins.js';

const handler = (body: string): string => `async ({ message }) => {
  const tx = await producer.transaction();
  const record = { topic: 'out', messages: [{ value: message.value }] };
  ${body}
}`;
const PRELUDE = `${KAFKAJS}
const producer = make();
await producer.connect();
async function undo(tx) { await tx.abort(); }`;
const inConsumer = (body: string): string =>
  `${PRELUDE}\nawait kafka.consumer({ groupId: 'g' }).run({ eachMessage: ${handler(body)} });`;

const aroundCommit = (abort: string): string =>
  `try {\nawait tx.send(record);\nawait tx.commit();\n} catch (e) {\n${abort}\nthrow e;\n}`;
const aroundSend = (abort: string, commit = 'await tx.commit();'): string =>
  `try { await tx.send(record); } catch (e) {\n${abort}\nthrow e;\n}\n${commit}`;
const GUARDED = 'await tx.abort().catch(console.error);';

const summaryOf = (code: string, rule: string): string | undefined =>
  offersOf(code, 'program.js', new RegExp(rule))[0]?.summary;

it.each([
  ['no-abort-after-commit', aroundCommit('await tx.abort();')],
  ['no-abort-after-commit', aroundCommit('await undo(tx);')],
  ['no-abort-after-commit', aroundCommit('try { await tx.abort(); } catch (refusal) { throw refusal; }')],
  ['no-unguarded-abort', aroundSend('await tx.abort();')],
  ['no-floating-transaction-call', aroundSend(GUARDED, 'tx.commit();')],
  ['no-abortable-handling-around-abort', aroundSend('try { await tx.abort(); } catch { await tx.abort(); }')],
  [
    'no-dead-error-check',
    aroundSend(`${GUARDED}\nif (e.type === 'PRODUCER_FENCED') throw new Error('fenced');`),
  ],
])('%s asks for an exit in a consumer, and only there: %#', (rule, body) => {
  expect(summaryOf(inConsumer(body), rule)).toMatch(
    /^editor: .* Make the process exit after this error: the consumer may now deliver the record again in the same process, which can lose or duplicate its output\./,
  );
  expect(summaryOf(`${PRELUDE}\nexport const publish = ${handler(body)};`, rule)).not.toMatch(
    /consumer|^none/,
  );
});

it('keeps the unsafe fix if the handler throws the same error as before', () => {
  expect(summaryOf(inConsumer(aroundCommit(GUARDED)), 'no-abort-after-commit')).toBe(
    'unsafe: Move the commit after the `try`. The process must still exit if the producer breaks.',
  );
});

// No change makes a consumer exit, or lets it repeat its output.

const consuming = (handler: string, after = ''): string =>
  kafkajs(`
await new Kafka({}).consumer({ groupId: 'g' }).run({
  autoCommit: false,
  async eachMessage({ topic, partition, message, heartbeat }) {
    const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }];
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'out', messages: [{ value: message.value.toString() }] });
      await heartbeat();
      await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions }] });
      await tx.commit();${after}
    } catch (error) {
      await tx.abort();
      ${handler}
    }
  },
});`);

it.each(['throw error;', 'console.error(error);'])(
  'adds no exit to a handler that ends with %s',
  (handler) => {
    const code = consuming(handler);
    const offers = [/no-abort-after-commit/, /recoverable-path/].flatMap((rule) =>
      offersOf(code, 'a.js', rule),
    );

    expect(offers).not.toEqual([]);
    expect(offers.filter(({ output }) => output.includes('process.exit'))).toEqual([]);
  },
);

it('moves the commit where nothing can fail after it', () => {
  const offers = offersOf(
    consuming('throw error;', ' console.info(topic);'),
    'a.js',
    /no-abort-after-commit/,
  );

  expect(offers).toMatchObject([
    { summary: expect.stringMatching(/^\w+: Move the commit after the `try`/) as string },
  ]);
});

it.each([
  'await notify(message);',
  'notify(message);',
  'await heartbeat();',
  'await (hooks.done ?? (() => {}))(message);',
])('changes nothing where an error after the commit would deliver the record again: %s', (work) => {
  expect(offersOf(consuming('throw error;', ` ${work}`), 'a.js', /no-abort-after-commit/)).toMatchObject([
    { summary: 'none: An error after the commit would make the consumer repeat its output.' },
  ]);
});
