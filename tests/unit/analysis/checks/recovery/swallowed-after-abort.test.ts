/* With librdkafka, a successful abort shows that the producer works. It does not keep the records. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { fixesAndSuggestionsOf, messageTextsOf } from '../../../../harness/reports.ts';

const RULE = 'require-application-recoverable-path';

const program = (caller: string, ending = 'console.error(error);'): string => `
import { KafkaJS } from '@confluentinc/kafka-javascript';
import { db } from 'acme';
const producer = new KafkaJS.Kafka().producer({ kafkaJS: { transactionalId: 't' } });
await producer.connect();
async function publish(row) {
  const tx = await producer.transaction().catch(() => process.exit(1));
  try { await tx.send({ topic: 't', messages: [{ value: row.text }] }); }
  catch (error) { await tx.abort().catch(() => process.exit(1)); ${ending} return false; }
  await tx.commit().catch(() => process.exit(1));
  return true;
}
${caller}`;

const IMPORT = 'for (const row of await db.rows()) await publish(row);';

it('reports an import that goes on to the next row, and offers no fix', () => {
  expect(messageTextsOf(program(IMPORT))).toEqual([
    expect.stringContaining(
      'so the program goes on as if the records were committed. After a failure, stop the loop and report an error, or store the failed records for a retry.',
    ),
  ]);
  expect(fixesAndSuggestionsOf(program(IMPORT))).toEqual([]);
});

it('reports an import that reads each row by its id', () => {
  expect(rulesIn(program('for (const id of await db.ids()) await publish(await db.row(id));'))).toEqual([
    RULE,
  ]);
});

it.each(['throw error;', 'await db.saveForRetry(row);'])('accepts a handler that does `%s`', (ending) => {
  expect(rulesIn(program(IMPORT, ending))).toEqual([]);
});

it.each([
  'for (const row of await db.rows()) if (await publish(row)) await db.markSent(row);',
  "for (const row of await db.rows()) await db.mark(row, (await publish(row)) ? 'sent' : 'failed');",
  'for (const row of await db.rows()) { await db.resize(row); await publish({ text: `resized ${row.id}` }); }',
  "import express from 'express'; express().put('/', async (req, res) => { await db.update(req.body); await publish(req.body); res.sendStatus(204); });",
  'for await (const tick of db.ticks()) await publish(await db.snapshot());',
  'setInterval(async () => { await publish(await db.snapshot()); }, 60_000);',
])('accepts `%s`', (caller) => {
  expect(rulesIn(program(caller)).filter((rule) => rule !== 'no-concurrent-transactions')).toEqual([]);
});
