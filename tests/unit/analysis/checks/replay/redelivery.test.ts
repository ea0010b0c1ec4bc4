import { describe, expect, it } from 'vitest';
import { messagesOf, rulesIn } from '../../../../harness/lint.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const said = (code: string): unknown[] =>
  messagesOf(code, 'program.js').map(({ messageId, message }) => [messageId, message]);
const idsOf = (code: string): unknown[] => messagesOf(code, 'program.js').map(({ messageId }) => messageId);

const HEAD = `import { Kafka } from 'kafkajs'; import express from 'express'; const kafka = new Kafka({}); const consumer = kafka.consumer({ groupId: 'g' });
const create = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 }); let producer = create(); await producer.connect();`;
const ABORT = 'if (tx.isActive()) await tx.abort().catch(console.error);';
const RECREATE = 'await producer.disconnect(); producer = create(); await producer.connect();';

/** The commit is on line 6. */
const consuming = (handler: string, after = ''): string => `${HEAD}
await consumer.run({ autoCommit: false, async eachMessage({ topic, partition, message }) {
  const tx = await producer.transaction();
  try { await tx.send({ topic: 'out', messages: [message] }); await tx.sendOffsets({ consumerGroupId: 'g', topics: next(topic, partition, message) });
    await tx.commit(); ${after} } catch (error) { ${handler} }
} });`;

describe('a consumer', () => {
  it('that recreates its producer and rethrows is reported', () => {
    expect(said(consuming(`${ABORT} ${RECREATE} throw error;`))).toEqual([
      [
        'redelivered',
        'This can duplicate records: the commit on line 6 may have succeeded despite a producer-retriable error such as REQUEST_TIMED_OUT, and the consumer delivers the input again if this throws. After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
      ],
    ]);
  });

  it('is reported although a variable has the name of a method that reads offsets', () => {
    expect(
      idsOf(
        consuming(`${ABORT} ${RECREATE} throw error;`, 'const committed = true; console.info(committed);'),
      ),
    ).toEqual(['redelivered']);
  });

  it.each([
    [
      'marks the error as final',
      `import { KafkaJSNonRetriableError } from 'kafkajs'; ${consuming(`${ABORT} ${RECREATE} throw new KafkaJSNonRetriableError(error);`)}`,
    ],
    ['exits', consuming(`${ABORT} process.exit(1);`)],
    ['stops', consuming(`${ABORT} ${RECREATE} void consumer.disconnect(); throw error;`)],
    ['seeks', consuming(`${ABORT} ${RECREATE} consumer.seek(await committedOffset()); throw error;`)],
    ['lets other code react', consuming(`${ABORT} ${RECREATE} restart(); throw error;`)],
    [
      'exits only after a failed commit',
      consuming(`if (!tx.isActive()) process.exit(1); ${ABORT} ${RECREATE} throw error;`),
    ],
    [
      'restarts instead of retrying',
      consuming(`${ABORT} ${RECREATE} throw error;`).replace(
        "{ groupId: 'g' }",
        "{ groupId: 'g', retry: { retries: 0 } }",
      ),
    ],
  ])('that %s is not', (_, code) => {
    expect(said(code)).toEqual([]);
  });

  it('is told to exit, not to recreate the producer', () => {
    expect(said(consuming(`${ABORT} console.error(error);`))).toEqual([
      [
        'swallowed',
        'This handler swallows application-recoverable errors from `commit()` (line 6), which leave the producer unusable. After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
      ],
    ]);
  });

  it('is warned of the work after its commit', () => {
    const code = consuming('await tx.abort().catch(console.error); throw error;').replace(
      'await tx.commit();',
      'await tx.commit().catch(() => process.exit(1)); await notify(message);',
    );

    expect(said(code)).toContainEqual([
      'doneInConsumer',
      'This abort can run after the commit on line 6 has succeeded. Move the code after the commit into its own `try`, and do not rethrow its errors: the consumer would process the record again.',
    ]);
  });
});

it.each([
  ['await handle(message, tx);', 'throw error;', true],
  ['await handle({ message, tx });', 'throw error;', true],
  ['await handle(message);', 'throw error;', false],
  ['await handle(message, tx);', 'process.exit(1);', false],
  ['await handle(message, tx);', 'consumer.seek(position); throw error;', false],
])("judges a consumer's redelivery after %s and %s", (work, end, isReplay) => {
  const rules = rulesIn(`${KAFKAJS}
let producer = make();
const consumer = kafka.consumer({ groupId: 'g' });
export const start = (handle) => consumer.run({ autoCommit: false, eachMessage: async ({ message }) => {
  try { ${transaction(`${work} await tx.sendOffsets(offsets);`)} }
  catch (error) { producer = make(); await producer.connect(); ${end} }
} });`);

  expect(rules.includes('no-replay-after-commit')).toBe(isReplay);
});
