/*
 * The advice of a message must lead to a correct program: it depends on the cause, and on whether a consumer
 * delivers the records again.
 */
import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.js';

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

it('names the abort whose failure skips the replacement of a producer', () => {
  const route = (abort: string): string => `${HEAD}
const serial = mutex();
express().post('/', serial, async (request) => {
  const tx = await producer.transaction();
  try { await tx.send(request.body); } catch (error) { ${abort}; ${RECREATE} throw error; }
  await tx.commit().catch(() => process.exit(1));
});`;

  expect(said(route('await tx.abort()'))).toContainEqual([
    'failedAbort',
    'The next call gets this unusable producer if `send()` (line 6) fails and the abort on line 6 fails too. Catch the error of the abort, so that the recovery after it runs.',
  ]);
  expect(idsOf(route('await tx.abort().catch(console.error)'))).not.toContain('failedAbort');
});

describe('a producer of unknown origin', () => {
  const WORK =
    'await producer.beginTransaction(); await producer.send(record); await producer.commitTransaction();';
  const exported = (body: string): string => `export async function publish(producer, record) { ${body} }`;

  it('whose handler lists errors is told that it ignores unknown ones', () => {
    const handler = "if (error.name === 'TransactionAbortableException') await producer.abortTransaction();";

    expect(said(exported(`try { ${WORK} } catch (error) { ${handler} }`))).toEqual([
      [
        'noDefault',
        "This handler has no default branch, so it ignores unknown errors from `commitTransaction()` (line 1), which leave the producer unusable. Rethrow every error. Abort only after TransactionAbortableException, a send's timeout or an error of your own. After any other error, or a failed abort, exit the process, or replace the producer in the code that creates it.",
      ],
    ]);
  });

  it('is recognised by a time-out that leads to a second send', () => {
    const body = (name: string): string => `const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) { if (error.name !== '${name}') throw error; await tx.send(record); }
      await tx.commit();`;

    expect(idsOf(exported(body('TimeoutException')))).toContain('handler');
    expect(idsOf(exported(body('TimeoutError')))).toEqual([]);
  });

  it('is not taken from a database session whose handler names another exception', () => {
    expect(
      said(
        exported(
          "try { await producer.commitTransaction(); } catch (error) { if (error.name === 'LockException') console.warn(error); }",
        ),
      ),
    ).toEqual([]);
  });

  it('loses its error to a status that `finally` returns', () => {
    expect(idsOf(exported(`let ok = false; try { ${WORK} ok = true; } finally { return { ok }; }`))).toEqual([
      'swallowed',
    ]);
  });
});
