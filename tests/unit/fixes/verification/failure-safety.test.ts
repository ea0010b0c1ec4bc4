import { describe, expect, it } from 'vitest';
import { javaTransaction } from '../../../harness/main-rules.ts';
import { offersOf } from '../../../harness/offered.ts';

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
      { summary: expect.stringMatching(/^none: A handler drops the failure/) as string, output: code },
    ]);
  });
});
