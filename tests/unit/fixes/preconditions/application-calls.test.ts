/* What a fix or a refusal says about the program must be true. */
import { describe, expect, it } from 'vitest';
import { javaTransaction } from '../../../harness/main-rules.js';
import { offersOf } from '../../../harness/offered.js';

describe('removing a resend', () => {
  const RESEND = 'if (e instanceof TimeoutException) await producer.send(record);';
  const attempt = `producer.beginTransaction(); try { await producer.send(record); } catch (e) { ${RESEND} }`;

  it.each([
    ['a function', `async function publish(producer, record) { ${attempt} }`],
    ['the top level', attempt],
  ])('lets the timeout propagate in %s, although only its test shows Kafka', (_name, code) => {
    const [offer] = offersOf(code, 'program.js', /send-retry/);

    expect(offer?.summary).toMatch(/^editor: Remove the retry, and let every error propagate\./);
    expect(offer?.output).not.toContain('catch');
  });

  it('is not offered if it swallows a timeout that the resend passed on', () => {
    const code = javaTransaction(`${RESEND} else await producer.abortTransaction();`);

    expect(offersOf(code, 'program.js', /send-retry/)).toEqual([
      { summary: 'none: The usual fix would leave this mistake, or add another.', output: code },
    ]);
  });
});

describe('a call in a branch that no error takes', () => {
  const summaryFor = (call: string): string | undefined =>
    offersOf(
      `import { KafkaJS } from '@confluentinc/kafka-javascript';
      export async function publish(producer: KafkaJS.Producer, response: Response) {
        const tx = await producer.transaction();
        try {
          await tx.send({ topic: 't', messages: [] });
          await tx.commit();
        } catch (error: any) {
          if (error.fatal) await ${call};
          else console.warn(error);
        }
      }`,
      'program.ts',
      /recoverable/,
    )[0]?.summary;

  it.each(['producer.disconnect()', 'producer.logger().warn(error)'])('passes no record on: %s', (call) => {
    expect(summaryFor(call)).toMatch(/^editor: Rethrow `error`\./);
  });

  it.each(['response.end()', "producer.send({ topic: 'failures', messages: [] })"])(
    'may do so: %s',
    (call) => {
      expect(summaryFor(call)).toBe(
        'none: The handler calls code that may send a response or pass the record on, and a fix could make that happen twice.',
      );
    },
  );
});
