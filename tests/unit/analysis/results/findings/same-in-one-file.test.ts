/* Programs whose verdict once depended on how they were split into files, or on an unrelated statement. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { rulesWithSharedProducer } from '../../../../harness/reports.ts';
import { onDemand, CLOSE } from '../../../../harness/service-parts.ts';
import { apart, reportsOn } from '../../../../harness/split-service.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

it('takes no query in the next callback for the release of a lock', () => {
  const code = `import { db } from 'mongodb';
    const depots = await db.collection('depots').find().toArray();
    await Promise.all(depots.map(async (depot) => {
      const messages = await db.collection('vans').find({ depot }).toArray();
      const tx = await producer.transaction();
      await tx.send({ topic: 'vans', messages });
      await tx.commit();
    })).catch(() => process.exit(1));`;

  expect(rulesWithSharedProducer(code)).toEqual(['no-concurrent-transactions']);
});

it('knows that an untyped `resolveOffset` does not throw', () => {
  const handler = (call: string): string => `${KAFKAJS}
    export const handlerFor = (producer) => async ({ batch, resolveOffset, audit }) => {
      const tx = await producer.transaction();
      try { await tx.send({ topic: 'out', messages: batch.messages }); await tx.commit(); ${call}(batch.messages[0].offset); }
      catch (error) { await tx.abort().catch(() => process.exit(1)); throw error; }
    };`;

  expect(rulesIn(handler('resolveOffset'))).toEqual([]);
  expect(rulesIn(handler('audit'))).toEqual(['no-abort-after-commit']);
});

it('takes no tick of an interval for the next record', () => {
  const loop = (source: string): string => `import { setInterval } from 'node:timers/promises';
    import { KafkaProducer, TransactionAbortableException } from '@example/kafka';
    const producer = new KafkaProducer({ 'transactional.id': 't' });
    await producer.initTransactions();
    for await (const item of ${source}) {
      const day = await nextDay(item);
      await producer.beginTransaction();
      try {
        await producer.send({ topic: 'days', value: day });
        await producer.sendOffsetsToTransaction([{ topic: 'days', partition: 0, offset: day + 1 }], { groupId: 'g' });
        await producer.commitTransaction();
      } catch (error) {
        if (!(error instanceof TransactionAbortableException)) process.exit(1);
        await producer.abortTransaction();
      }
    }`;

  expect(rulesIn(loop('setInterval(60_000)'))).not.toContain('require-rewind-after-abort');
  expect(rulesIn(loop('records()'))).toContain('require-rewind-after-abort');
});

it('reports a cached connect that has failed, if an unknown framework calls the publisher', () => {
  const publisher = onDemand(`${CLOSE} ready = undefined; throw error;`)
    .replace(
      'let producer;',
      'let ready; async function open() { const made = make(); await made.connect(); return made; }',
    )
    .replace(/try \{\n.*/, 'const producer = await (ready ??= open());\ntry {');
  const caller =
    "import { serve } from 'acme'; serve({ place: async (order) => { await transact(order); } });";

  expect(reportsOn(apart({ 'publisher.js': publisher, 'main.js': caller }))).toEqual([
    'publisher.js no-blocked-publisher',
  ]);
});
