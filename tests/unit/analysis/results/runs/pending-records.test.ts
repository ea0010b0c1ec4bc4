import { expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.ts';

const publisher = (work: string, afterAbort = ''): string =>
  `import { KafkaJS } from '@confluentinc/kafka-javascript';
  const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
  await producer.connect();
  export async function publish(first, second) {
    const tx = await producer.transaction();
    try { ${work} await tx.commit(); }
    catch (error) { await tx.abort().catch(() => process.exit(1)); ${afterAbort} throw error; }
  }`;

const textsOf = (code: string): string[] =>
  messagesOf(code, 'publish.js', 'all').map(({ message }) => message);

const send = (messages: string): string => `tx.send({ topic: 'orders', messages: ${messages} })`;

it.each([
  ['two records in one send', `await ${send('[first, second]')};`],
  ['an unknown number of records', `await ${send('first.items')};`],
  ['parallel sends', `await Promise.all([${send('[first]')}, ${send('[second]')}]);`],
])('warns of a producer that is kept after an abort, with %s', (_, work) => {
  expect(textsOf(publisher(work))).toEqual([
    'After an abort, `producer` can lose the next record that it sends, and no recovery was found. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.',
  ]);
});

it('accepts sends of one record each that are awaited in turn', () => {
  expect(textsOf(publisher(`await ${send('[first]')}; await ${send('[second]')};`))).toEqual([]);
});

it('accepts a producer that is closed after the abort', () => {
  expect(textsOf(publisher(`await ${send('[first, second]')};`, 'await producer.disconnect();'))).toEqual([]);
});
