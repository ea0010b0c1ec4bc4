/* The suggestion that makes a kafkajs consumer exit. */
import { expect, it } from 'vitest';
import { messagesOf } from '../lint.js';
import { kafkajs } from '../rules/clients.js';
import { offersOf } from './offered.js';

const consuming = (handler: string, after = '', guard = ''): string =>
  kafkajs(`
await new Kafka({}).consumer({ groupId: 'g' }).run({
  autoCommit: false,
  async eachMessage({ topic, partition, message, heartbeat }) {
    const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }];
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'out', messages: [{ value: message.value.toString() }] })${guard};
      await heartbeat();
      await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions }] })${guard};
      await tx.commit()${guard};${after}
    } catch (error) {
      await tx.abort();
      ${handler}
    }
  },
});`);

const EXIT = `

function exitOnProducerError(error) {
  // Neither a malformed record nor a rebalance breaks the producer.
  if (error.name === 'KafkaJSNonRetriableError' && !error.cause) {
    throw error;
  }
  if (error.type === 'REBALANCE_IN_PROGRESS') {
    throw error;
  }
  console.error(error);
  process.exit(1);
}`;

it.each([
  ['throw error;', /no-abort-after-commit/, ''],
  [
    'console.error(error);',
    /recoverable-path/,
    "\n      if (error.type === 'REBALANCE_IN_PROGRESS') throw error;",
  ],
])(
  'exits for the calls of the producer, and leaves other errors to the handler: %s',
  (handler, rule, added) => {
    expect(offersOf(consuming(handler), 'a.js', rule).at(-1)).toEqual({
      summary:
        'partial: Exit when a call of the producer fails. Check that a supervisor restarts the process, and that it subscribes `fromBeginning`. A record that is too large would end every restart.',
      output: consuming(handler + added, '', '.catch(exitOnProducerError)') + EXIT,
    });
  },
);

it('stands beside the autofix where nothing can fail after the commit', () => {
  const reports = messagesOf(consuming('throw error;', ' console.info(topic);'), 'a.js');

  expect(reports.filter(({ fix }) => fix)).toMatchObject([{ suggestions: [{ messageId: 'exit' }] }]);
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
