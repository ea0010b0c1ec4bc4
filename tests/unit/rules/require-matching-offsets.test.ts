import { describe, expect, it } from 'vitest';
import { requireMatchingOffsets } from '../../../src/rules/require-matching-offsets.ts';
import { lint } from '../../harness/lint.ts';
import { RuleTester } from '../../harness/rule-tester.ts';
import { eachBatch, SEND, sendOffsets } from '../../harness/programs/batches.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';

const STOP = 'if (!isRunning() || isStale()) break;';
const loop = (body = `${STOP} ${SEND}`): string => `for (const message of batch.messages) { ${body} }`;
const COLLECT = `const messages = []; ${loop(`${STOP} messages.push({ value: message.value });`)}`;
const SEND_COLLECTED = "await tx.send({ topic: 'payments', messages });";

const unfinished = (name: string, code: string, line = 7) => ({
  name,
  code,
  errors: [
    {
      messageId: 'unfinished',
      message:
        "This loop can end before the batch does, but `sendOffsets()` (line 7) commits the batch's last offset, which skips the other records. Send the offset after the last processed record, and make the consumer continue from there.",
      line,
    },
  ],
});

describe('a batch that is left early', () => {
  new RuleTester().run('require-matching-offsets', requireMatchingOffsets, {
    valid: Object.entries({
      'goes through the whole batch': `${loop(`if (!message.value) continue; ${SEND}`)} ${sendOffsets()}`,
      'sends the offset of the last processed record': `let last; ${loop(`${STOP} ${SEND} last = message.offset;`)} if (last) ${sendOffsets('last')}`,
      'sends an offset for each record': loop(`${STOP} ${SEND} ${sendOffsets('message.offset')}`),
      'aborts in the loop': `${loop(`if (isStale()) return await tx.abort(); ${SEND}`)} ${sendOffsets()}`,
      'throws in the loop': `${loop(`if (isStale()) throw new Error('stale'); ${SEND}`)} ${sendOffsets()}`,
      'asks again after the loop': `${loop()} if (!isRunning() || isStale()) return await tx.abort(); ${sendOffsets()}`,
      'remembers the early exit': `let isCut = false; ${loop(`if (isStale()) { isCut = true; break; } ${SEND}`)} if (isCut) throw new Error('cut'); ${sendOffsets()}`,
      'leaves only an inner loop': `${loop(`for (const rule of lookUp(message)) if (rule.stops) break; ${SEND}`)} ${sendOffsets()}`,
      'only searches the batch': `${loop('if (message.key) break;')} await tx.send({ topic: 'payments', messages: batch.messages }); ${sendOffsets()}`,
      'searches the batch after its work': `${loop(SEND)} ${loop('if (message.key) break;')} ${sendOffsets()}`,
      'forwards the rest': `let done = 0; ${loop(`${STOP} ${SEND} done++;`)} await tx.send({ topic: 'later', messages: batch.messages.slice(done) }); ${sendOffsets()}`,
    }).map(([name, work]) => ({ name, code: eachBatch({ work }) })),
    invalid: [
      unfinished('commits lastOffset()', eachBatch({ work: `${loop()} ${sendOffsets()}` })),
      unfinished(
        'stops at a record that fails',
        eachBatch({
          work: `${loop(`try { await lookUp(message); } catch { break; } ${SEND}`)} ${sendOffsets()}`,
        }),
      ),
      unfinished(
        'collects its output before the begin',
        eachBatch({ before: COLLECT, work: `${SEND_COLLECTED} ${sendOffsets()}` }),
        4,
      ),
      unfinished(
        'uses Confluent’s client',
        eachBatch({ client: confluent, work: `${loop()} ${sendOffsets(undefined, 'consumer')}` }),
      ),
    ],
  });
});

const eachMessage = (work: string): string =>
  kafkajs(`
import { lookUp, finish, later } from 'elsewhere'; const consumer = new Kafka({}).consumer({ groupId: 'payments' });
async function eachMessage({ topic, partition, message }) {
  const batch = { topic, partition };
  const tx = await producer.transaction();
  try {
    ${work}
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
  await tx.commit();
}
await consumer.run({ autoCommit: false, eachMessage });`);

const missing = (name: string, code: string, methods = '`sendOffsets()`', [begin, line] = [5, 7]) => ({
  name,
  code,
  errors: [
    {
      messageId: 'missing',
      message: `The transaction begun on line ${begin} does not commit the consumer's offset, so a restart can send these records twice. Call ${methods} before the commit, and commit after the handler's other work.`,
      line,
    },
  ],
});

describe('a transaction without offsets', () => {
  const OFFSETS = sendOffsets('message.offset');

  new RuleTester().run('require-matching-offsets', requireMatchingOffsets, {
    valid: [
      ...Object.entries({
        'sends the offset': `${SEND} ${OFFSETS}`,
        'sends the offset first': `${OFFSETS} ${SEND}`,
        'sends the offset on some path': `${SEND} if (process.env.EXACTLY_ONCE) ${OFFSETS}`,
        'gives the transaction to unknown code': `${SEND} await finish(tx, message);`,
        'gives unknown code a function that has the transaction': `${SEND} await later(() => finish(tx));`,
        'sends nothing of the record': "await tx.send({ topic: 'ticks', messages: [{ value: topic }] });",
        'sends a dead letter': `try { await lookUp(message); } catch { ${SEND} }`,
      }).map(([name, work]) => ({ name, code: eachMessage(work) })),
      {
        name: 'is not known to run in a consumer',
        code: eachMessage(SEND).replace(/await consumer\.run.*/, 'export { eachMessage };'),
      },
    ],
    invalid: [
      missing('forwards the value', eachMessage(SEND)),
      missing(
        'sends the result of a look-up',
        eachMessage(
          "const order = await lookUp(JSON.parse(message.value.toString())); await tx.send({ topic: 'payments', messages: [{ value: JSON.stringify(order) }] });",
        ),
      ),
      missing('handles a batch', eachBatch({ work: loop(SEND) })),
      missing(
        'polls with node-rdkafka',
        rdkafka(`
const consumer = new Kafka.KafkaConsumer({ 'group.id': 'payments' }, {});
export async function step() {
  const [message] = await promisify(consumer.consume.bind(consumer))(1);
  await begin();
  producer.produce('payments', null, message.value);
  await commit();
}`),
        '`sendOffsetsToTransaction()`',
        [5, 6],
      ),
      missing(
        'reads a Platformatic stream',
        platformatic(`
import { Consumer } from '@platformatic/kafka';
export async function run() {
  for await (const message of await new Consumer({ groupId: 'payments' }).consume({ topics: ['orders'] })) {
    const tx = await producer.beginTransaction();
    await tx.send({ messages: [{ topic: 'payments', value: message.value }] });
    await tx.commit();
  }
}`),
        '`addConsumer()` and `addOffset()`',
        [5, 6],
      ),
    ],
  });

  it('leaves offsets that the consumer commits meanwhile to no-operation-outside-transaction', () => {
    const rules = lint(eachMessage(`${SEND} await consumer.commitOffsets([]);`), 'charge.js').map(
      ({ rule }) => rule,
    );

    expect(rules).toContain('no-operation-outside-transaction');
    expect(rules).not.toContain('require-matching-offsets');
  });
});
