import { describe, expect, it } from 'vitest';
import { platformatic } from '../../../../harness/client-preludes.ts';
import { messagesOf } from '../../../../harness/lint.ts';
import { messageTextsOf } from '../../../../harness/reports.ts';
import { ABORT, HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

describe('a Platformatic consumer that exits after a failure', () => {
  const consuming = (options: string, handler = 'process.exit(1);'): string =>
    platformatic(`
    import { Consumer, MessagesStreamModes } from '@platformatic/kafka';
    const consumer = new Consumer({ clientId: 'c', groupId: 'g', bootstrapBrokers: ['b'] });
    for await (const message of await consumer.consume({ topics: ['in'], ${options} autocommit: false })) { ${HERE}
      const tx = await producer.beginTransaction();
      try {
        await tx.send({ messages: [{ topic: 'out', value: message.value }] });
        await tx.addConsumer(consumer);
        await tx.addOffset(message);
      } catch (error) { ${ABORT} ${handler} }
      await tx.commit();
    }`);

  itTellsApart('require-rewind-after-abort', [
    twins('the default mode', consuming, '', "mode: 'committed',"),
    twins(
      'a mode from the enum',
      consuming,
      'mode: MessagesStreamModes.LATEST,',
      'mode: MessagesStreamModes.COMMITTED,',
    ),
    twins(
      'an uncaught error',
      (options) => consuming(options, 'throw error;'),
      "mode: 'earliest',",
      '...JSON.parse(process.env.OPTIONS),',
    ),
  ]);

  it('is told which options to pass', () => {
    expect(messageTextsOf(consuming(''))).toMatchInlineSnapshot(`
      [
        "This stream starts at the end of the topic, so a restart after a failed transaction skips the aborted input and the backlog. Set \`mode: 'committed'\`, and \`fallbackMode: 'earliest'\` for partitions without a committed offset.",
      ]
    `);
    expect(messagesOf(consuming(''), 'program.ts')[0]).not.toHaveProperty('suggestions');
  });
});
