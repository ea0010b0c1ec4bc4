// No fix makes a consumer exit, or lets it repeat its output.
import { expect, it } from 'vitest';
import { kafkajs } from '../../../harness/client-preludes.ts';
import { offersOf } from '../../../harness/offered.ts';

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

it('skips the abort where nothing can fail after the commit', () => {
  const offers = offersOf(
    consuming('throw error;', ' console.info(topic);'),
    'a.js',
    /no-abort-after-commit/,
  );

  expect(offers).toMatchObject([
    { summary: "editor: Abort only if `tx.isActive()`, and log the abort's error." },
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
