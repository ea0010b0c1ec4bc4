import { expect, it } from 'vitest';
import { noAbortAfterCommit } from '../../../src/rules/no-abort-after-commit.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { begunPublisher, replaceablePublisher } from '../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-abort-after-commit', noAbortAfterCommit, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'commits after the try whose catch aborts',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'aborts after a commit error that calls for it',
      code: rdkafka(`
export async function finish() {
  try {
    await commit();
  } catch (error) {
    if (error.isTxnRequiresAbort) await abort();
    throw error;
  }
}
`),
    },
    {
      name: 'notes that the commit was tried and aborts only before it',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  let committing = false;
  try {
    await transaction.send({ topic: 'orders', messages });
    committing = true;
    await transaction.commit();
  } catch (error) {
    if (!committing) await transaction.abort().catch(() => {});
    throw error;
  }
}
`),
    },
    {
      name: 'asks isActive before it aborts',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    if (transaction.isActive()) await transaction.abort().catch(() => {});
    throw error;
  }
}
`),
    },
    {
      name: 'commits again after a time-out',
      code: confluent(`
export async function finish() {
  for (let left = 3; ; left -= 1) {
    try {
      return await producer.commit();
    } catch (error) {
      if (left === 0 || error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) throw error;
    }
  }
}
`),
    },
    {
      name: 'closes the producer after a failed commit',
      code: platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages });
  try {
    await transaction.commit();
  } catch (error) {
    await producer.close(true);
    throw error;
  }
}
`),
    },
    {
      name: 'aborts the next transaction of a loop',
      code: kafkajs(`
export async function publish(batches) {
  for (const messages of batches) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort().catch(() => {});
      throw error;
    }
    await transaction.commit();
  }
}
`),
    },
    {
      name: 'rolls a database back whose commit failed',
      code: `
import 'kafkajs';
import pg from 'pg';
export async function save(client, row) {
  const transaction = await client.transaction();
  try {
    await transaction.send(row);
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}
`,
    },
  ],
  invalid: [
    {
      name: 'does not advise repeating the commit where the client may be kafkajs',
      code: `export async function publish(producer, messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    await transaction.abort().catch(console.warn);
    throw error;
  }
}`,
      errors: [
        {
          messageId: 'anyClient',
          message:
            'The commit on line 5 may have succeeded despite a producer-retriable error such as a timeout, and this abort cannot undo it. Recover if the abort fails, or abort only before the commit. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 7,
          column: 11,
          endLine: 7,
          endColumn: 30,
        },
      ],
    },
    {
      name: 'commits in the try whose catch aborts, as the documentation of kafkajs does',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}
`),

      errors: [
        {
          messageId: 'ended',
          message:
            "kafkajs cannot abort after the commit on line 6 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. Catch the abort's own error, and still rethrow the commit's error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 8,
          column: 11,
          endLine: 8,
          endColumn: 30,
          suggestions: [
            {
              messageId: 'checkActiveAndLog',
              desc: "Abort only if `transaction.isActive()`, and log the abort's error. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.",
              output: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    if (transaction.isActive()) {
      await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
    }
    throw error;
  }
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'aborts at the end of a promise chain',
      code: kafkajs(`
export function publish(messages) {
  return producer.transaction().then((transaction) =>
    transaction
      .send({ topic: 'orders', messages })
      .then(() => transaction.commit())
      .catch((error) => transaction.abort().finally(() => { throw error; })),
  );
}
`),
      errors: [
        {
          messageId: 'ended',
          message:
            'kafkajs cannot abort after the commit on line 6 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. Recover if the abort fails, or abort only before the commit. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 7,
          column: 25,
          endLine: 7,
          endColumn: 44,
        },
      ],
    },
    {
      name: 'aborts in finally, unless the commit has succeeded',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  let done = false;
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
    done = true;
  } finally {
    if (!done) await transaction.abort();
  }
}
`),

      errors: [
        {
          messageId: 'ended',
          message:
            "kafkajs cannot abort after the commit on line 7 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. Catch the abort's own error, and still rethrow the commit's error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 10,
          column: 22,
          endLine: 10,
          endColumn: 41,
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
              output: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  let done = false;
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
    done = true;
  } finally {
    if (!done && transaction.isActive()) await transaction.abort();
  }
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'aborts after a commit that timed out',
      code: rdkafka(`
export async function finish() {
  try {
    await commit();
  } catch (error) {
    if (error.isTxnRequiresAbort || error.isRetriable) await abort();
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'inDoubt',
          message:
            "The commit on line 4 may have succeeded despite a producer-retriable error such as ERR__TIMED_OUT, and this abort cannot undo it. Catch the abort's own error, and still rethrow the commit's error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 6,
          column: 62,
          endLine: 6,
          endColumn: 69,
          suggestions: [],
        },
      ],
    },
    {
      name: 'aborts in the callback of a failed commit',
      code: rdkafka(`
export function finish(done) {
  producer.commitTransaction(10000, (error) => {
    if (error) return producer.abortTransaction(10000, () => done(error));
    done();
  });
}
`),
      errors: [
        {
          messageId: 'inDoubt',
          message:
            'The commit on line 3 may have succeeded despite a producer-retriable error such as ERR__TIMED_OUT, and this abort cannot undo it. Recover if the abort fails, or abort only before the commit. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 23,
          endLine: 4,
          endColumn: 74,
          suggestions: [],
        },
      ],
    },
    {
      name: 'aborts in the catch around a commit of the Confluent client',
      code: confluent(`
export async function publish(messages) {
  await producer.transaction();
  try {
    await producer.send({ topic: 'orders', messages });
    await producer.commit();
  } catch (error) {
    await producer.abort();
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'inDoubt',
          message:
            "The commit on line 6 may have succeeded despite a producer-retriable error such as ERR__TIMED_OUT, and this abort cannot undo it. Catch the abort's own error, and still rethrow the commit's error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 8,
          column: 11,
          endLine: 8,
          endColumn: 27,
          suggestions: [],
        },
      ],
    },
    {
      name: 'aborts when something fails after the commit',
      code: platformatic(`
import { audit } from './audit.js';
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages });
  await transaction.commit();
  try {
    await audit(messages);
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'done',
          message:
            "This abort can run after the commit on line 6 has succeeded, when there is nothing to abort. Abort only if the commit has not been called, and catch the abort's own error.",
          line: 10,
          column: 11,
          endLine: 10,
          endColumn: 30,
        },
      ],
    },
    {
      name: 'aborts by a helper of the same class',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    const transaction: Transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      await this.rollBack(transaction);
      throw error;
    }
  }
  private async rollBack(transaction: Transaction) {
    await transaction.abort().catch(() => undefined);
  }
}
`),

      errors: [
        {
          messageId: 'ended',
          message:
            'kafkajs cannot abort after the commit on line 9 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. Recover if the abort fails, or abort only before the commit. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 11,
          column: 13,
          endLine: 11,
          endColumn: 39,
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
              output: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    const transaction: Transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      await this.rollBack(transaction);
      throw error;
    }
  }
  private async rollBack(transaction: Transaction) {
    if (transaction.isActive()) {
      await transaction.abort().catch(() => undefined);
    }
  }
}
`),
            },
          ],
        },
      ],
    },
  ],
});

const REPLACE = 'await current.disconnect().catch(console.error); current = undefined;';

it('accepts an abort whose handler then creates a new producer', () => {
  const handler = `await tx?.abort().catch(console.error); ${REPLACE} throw error;`;

  expect(messagesFrom('no-abort-after-commit', replaceablePublisher(handler))).toEqual([]);
});

it('does not ask for a new producer where the handler already creates one', () => {
  const handler = `await tx?.abort().catch(console.error); ${REPLACE} await outbox.release(record); throw error;`;

  expect(messagesFrom('no-abort-after-commit', replaceablePublisher(handler))).toEqual([
    'kafkajs cannot abort after the commit on line 4 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. If the abort fails, do not resend the records, and still replace the producer or exit.',
  ]);
});

it.each([
  ['await tx.abort(); throw error;', true],
  ['await tx.abort(); console.error(error);', true],
  ['await tx.abort().catch(console.error); throw error;', false],
  ['try { await tx.abort(); } catch {} console.error(error);', false],
])('the help for an abort after a commit in `%s` asks for a guard: %s', (handler, isAsked) => {
  const code = kafkajs(
    begunPublisher(`try { await tx.send(record); await tx.commit(); } catch (error) { ${handler} }`),
  );
  const [message] = messagesFrom('no-abort-after-commit', code);

  expect(message?.includes("Catch the abort's own error")).toBe(isAsked);
});
