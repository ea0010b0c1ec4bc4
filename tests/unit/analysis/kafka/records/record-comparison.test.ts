import { describe, expect, it } from 'vitest';
import { disconnectingPublisher } from '../../../../harness/programs/kafkajs.ts';
import { messageTextsOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const RESEND = 'no-transactional-send-retry';

describe('the same records', () => {
  const SEND = "await tx.send({ topic: 't', messages });";
  const EMIT = '(value) => messages.push({ value })';
  const publishing = (loop: string): string => `${KAFKAJS}
    import { connect } from 'database';
    async function publish(messages) {
      const producer = make();
      try {
        await producer.connect();
        const tx = await producer.transaction();
        ${SEND}
        await tx.commit();
        return true;
      } catch (error) { console.error(error); return false; } finally { await producer.disconnect(); }
    }
    export async function run(work) { ${loop} } ${HERE}`;
  const onceOrUntilDone = (name: string, loop: (call: string) => string) =>
    twins(
      name,
      (call) => publishing(loop(call)),
      'while (!(await publish(messages)));',
      'await publish(messages);',
    );

  itTellsApart(
    RESEND,
    [`{ emit: ${EMIT} }`, `{ outbox: { add(value) { messages.push({ value }); } } }`].map((argument) =>
      twins(
        `a list that is filled through ${argument}`,
        (handler) =>
          disconnectingPublisher(
            `for (let left = 3; ; left--) try { ${SEND} break; } catch (error) { ${handler} } ${HERE}`,
            `const messages = []; await work(${argument});`,
          ),
        'if (left === 0) throw error;',
        'throw error;',
      ),
    ),
  );

  itTellsApart(
    'no-replay-after-commit',
    [
      ...[EMIT, `{ emit: ${EMIT} }`].map((argument) =>
        onceOrUntilDone(
          `a list that ${argument} fills in each iteration`,
          (call) => `for (;;) { const messages = []; await work(${argument}); ${call} }`,
        ),
      ),
      ...[3, 5, 9].map((length) =>
        onceOrUntilDone(
          `an element from a chain of ${length} calls`,
          (call) =>
            `for await (const row of connect()${".open('a')".repeat(length)}) { const messages = [{ value: JSON.stringify(row.after.order) }]; ${call} }`,
        ),
      ),
    ],
    ['no-futile-retry'],
  );

  it('reports a resend if they are put back into a queue', () => {
    const work = `while (queue.length > 0) { const messages = queue.splice(0, 9); try { ${SEND} } catch { queue.unshift(...messages); } }`;

    expect(messageTextsOf(disconnectingPublisher(work))).toEqual([
      'This repeats `send()` (line 6) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });

  it('names both risks if they are appended to the list of the loop', () => {
    const work = `for (const messages of queue) { try { ${SEND} } catch { queue.push(messages); } }`;

    expect(messageTextsOf(disconnectingPublisher(work))).toEqual([
      'The commit on line 7 runs even if `send()` (line 6) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost or duplicated. Abort instead of committing, and rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });

  it('names only the loss if the loop moves on', () => {
    expect(
      messageTextsOf(disconnectingPublisher(`for (const messages of queue) { try { ${SEND} } catch {} }`)),
    ).toEqual([expect.stringContaining('so records can be lost.')]);
  });
});
