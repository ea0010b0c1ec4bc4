import { expect, it } from 'vitest';
import { platformatic } from '../../../../harness/client-preludes.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const HELP = (method: string): string => `Await each \`${method}()\` before you start the next.`;
const TOPICS = `With @platformatic/kafka, overlapping sends to different partitions fail, because only the first adds its partition to the transaction. ${HELP('send')}`;
const OFFSETS = `@platformatic/kafka sends only the first of the offsets that are added at the same time, so a restart duplicates records. ${HELP('addOffset')}`;
const NO_CONSUMER =
  '`addOffset()` is refused, because the consumer has not been added to this transaction. Await `addConsumer(consumer)` first, in each transaction.';

const ADD_ALL = 'await tx.addConsumer(consumer); await Promise.all(batch.map((one) => tx.addOffset(one)));';
const send = (topic: string): string => `tx.send({ messages: [{ topic: ${topic}, value }] })`;

function messagesOn(work: string, caller = 'export { handle };'): string[] {
  const project = new TestProject({
    'package.json': JSON.stringify({ dependencies: { '@platformatic/kafka': '^2.15.0' } }),
    'orders.js': platformatic(`import { consumer, join, stream } from 'input';
      async function handle(batch, value) {
        try { const tx = await producer.beginTransaction(); ${work} await tx.commit(); } catch { process.exit(1); }
      }
      ${caller}`),
  });
  return project.messages('orders.js').map(({ message }) => message);
}

it.each([
  [`await Promise.all([${send("'a'")}, ${send("'b'")}]);`, [TOPICS]],
  [`await Promise.all(batch.map((topic) => ${send('topic')}));`, [TOPICS]],
  [`await Promise.all(['a', 'b'].map((topic) => ${send('topic')}));`, [TOPICS]],
  [`await Promise.all(batch.map((value) => ${send("'a'")}));`, []],
  [`await Promise.all(batch.map((value) => ${send('process.env.TOPIC')}));`, []],
  [`await ${send("'a'")}; await ${send("'b'")};`, []],
  [ADD_ALL, [OFFSETS]],
  ['await tx.addConsumer(consumer); for (const one of batch) await tx.addOffset(one);', []],
  [`await tx.addConsumer(consumer); await Promise.all([${send("'a'")}, tx.addOffset(value)]);`, []],
  ['await tx.addOffset(value);', [NO_CONSUMER]],
  ['await tx.addOffset(value); await tx.addConsumer(consumer);', [NO_CONSUMER]],
  ['if (value) await tx.addConsumer(consumer); await tx.addOffset(value);', []],
  ['await join(tx, consumer); await tx.addOffset(value);', []],
])('judges %s with Platformatic 2', (work, messages) => {
  expect(messagesOn(work)).toEqual(messages);
});

it('sees the overlap in a batch that can also have a single record', () => {
  const caller = `const batch = [];
    for await (const one of stream) { batch.push(one); if (one.isLast) await handle(batch.splice(0)); }`;

  expect(messagesOn(ADD_ALL, caller)).toEqual([OFFSETS]);
});
