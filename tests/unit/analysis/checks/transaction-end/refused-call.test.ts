/* A commit or an abort that has timed out stays pending until it is repeated or the producer is replaced. */
import { describe, expect, it } from 'vitest';
import { confluent, kafkajs } from '../../../../harness/client-preludes.ts';
import { lint } from '../../../../harness/lint.ts';
import { reportLinesOf } from '../../../../harness/reports.ts';

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
import cron from 'node-cron';
const producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'orders-0' } });
await producer.connect();
const fail = () => process.exit(1);`;

const publisher = (onTimeout: string, caller: string) => `${CONFLUENT}
async function publish(messages) {
  await producer.transaction();
  await producer.send({ topic: 'orders', messages }).catch(fail);
  try { await producer.commit(); }
  catch (error) { if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) fail(); ${onTimeout} }
}
${caller}`;

const LOOP = 'export async function load(pages) { for (const page of pages) await publish(page); }';
const JOB = "cron.schedule('* * * * *', async () => publish(await load()));";
const HELP =
  'After a failed commit, do not resend the records. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.';
const JOB_HELP =
  'Try a timed-out commit 3 times, then throw. On any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. Skip timer ticks during a run.';

it('reports the next begin of the same call', () => {
  expect(lint(publisher("console.warn('slow');", LOOP), 'a.js')).toMatchObject([
    {
      rule: 'valid-operation-order',
      line: 7,
      message: `\`transaction()\` is refused after the commit on line 9 has timed out, because that commit is still pending. ${HELP}`,
    },
  ]);
});

it('reports the begin of the next call', () => {
  expect(lint(publisher('throw error;', JOB), 'a.js')).toMatchObject([
    {
      rule: 'no-defunct-producer-reuse',
      line: 7,
      message: `If \`commit()\` (line 9) times out, that commit stays pending, and no later transaction can begin. ${JOB_HELP}`,
    },
  ]);
});

it.each([LOOP, JOB])('accepts a commit that is resumed in %s', (caller) => {
  expect(lint(publisher('await producer.commit().catch(fail);', caller), 'a.js')).toEqual([]);
});

it('accepts a timeout that goes to an unknown caller', () => {
  expect(lint(publisher('throw error;', 'export { publish };'), 'a.js')).toEqual([]);
});

it.each([
  ['begin', 'const next = await producer.beginTransaction(); await next.commit().catch(fail);', 1],
  ['send', 'await tx.send({ messages: others }).catch(fail);', 0],
])('with Platformatic, reports a following %s only if the client refuses it', (_, next, count) => {
  const code = `import { Producer } from '@platformatic/kafka';
    const producer = new Producer({ transactionalId: 'orders-0', idempotent: true });
    const fail = () => process.exit(1);
    export async function publish(messages, others) {
      const tx = await producer.beginTransaction();
      await tx.send({ messages }).catch(fail);
      try { await tx.commit(); return; } catch (error) { if (!error.findBy('code', 'PLT_KFK_NETWORK')) fail(); }
      ${next}
      fail();
    }`;

  expect(lint(code, 'a.js').filter(({ message }) => message.includes('still pending'))).toHaveLength(count);
});

describe('an abort that has failed', () => {
  const discarding = (handler: string): string => `
await producer.connect();
async function discard(record) {
  const tx = await producer.transaction();
  await tx.send(record).catch(() => process.exit(1));
  try { await tx.abort(); } catch (error) { ${handler} }
}`;
  const ON_TIMEOUT = 'if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) process.exit(1);';
  const LOOP =
    'export async function dryRun(records) { for (const record of records) await discard(record); }';
  const HELP =
    'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.';

  it('refuses the next begin while it is pending', () => {
    expect(reportLinesOf(confluent(discarding(ON_TIMEOUT) + LOOP))).toEqual([
      `4 valid-operation-order: \`transaction()\` is refused after the abort on line 6 has timed out, because that abort is still pending. ${HELP}`,
    ]);
  });

  it('refuses the begin of the next call', () => {
    const job =
      "import cron from 'node-cron'; cron.schedule('* * * * *', async () => discard(await load()));";

    expect(reportLinesOf(confluent(discarding(ON_TIMEOUT) + job))).toEqual([
      `4 no-defunct-producer-reuse: If \`abort()\` (line 6) times out, that abort stays pending, and no later transaction can begin. ${JOB_HELP}`,
    ]);
  });

  it('may be resumed', () => {
    const resumed = `${ON_TIMEOUT} await tx.abort().catch(() => process.exit(1));`;

    expect(reportLinesOf(confluent(discarding(resumed) + LOOP))).toEqual([]);
  });

  it('leaves a kafkajs producer unusable after a timeout too', () => {
    const handler = "if (error.type !== 'REQUEST_TIMED_OUT') process.exit(1);";

    expect(reportLinesOf(kafkajs(discarding(handler) + LOOP))).toEqual([
      '4 no-defunct-producer-reuse: This reuses a producer left unusable by a producer-retriable error such as REQUEST_TIMED_OUT from `abort()` (line 6). After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });
});
