import { expect, it } from 'vitest';
import { MAX_MESSAGE_LENGTH } from '../../../../../src/rules/messages/full-message.ts';
import { firstMessageFrom } from '../../../../harness/reports.ts';

const swallowedMessageFor = (code: string): string | undefined =>
  firstMessageFrom('require-application-recoverable-path', code);

const KAFKAJS = "import { Kafka } from 'kafkajs'; const kafka = new Kafka({ brokers: ['kafka:9092'] });";
const CREATE = "kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";

it('tells a timer to end its run, or a later row would move its cursor past the failed one', () => {
  const relay = `${KAFKAJS} import { db } from 'acme-db'; const producer = ${CREATE};
    setInterval(async () => {
      const tx = await producer.transaction();
      try { await tx.commit(); await db.saveCursor(); } catch (error) { console.error(error); }
    }, 1000);`;

  expect(swallowedMessageFor(relay)).toContain('End the whole run without marking its records as sent.');
});

it("tells a timer with the Java client's API when to abort, or its transaction would stay open", () => {
  const relay = `import { KafkaProducer } from 'acme-kafka'; import { db } from 'acme-db';
    const producer = new KafkaProducer({ 'transactional.id': 'relay' });
    setInterval(async () => {
      const rows = await db.unsent();
      try {
        producer.beginTransaction();
        await producer.send(rows);
        await producer.commitTransaction();
        await db.markSent(rows);
      } catch (error) { console.error(error); }
    }, 1000);`;

  const message = swallowedMessageFor(relay);

  expect(message).toContain(
    "as sent. Abort only after TransactionAbortableException, a send's timeout or an error of your own.",
  );
  expect(message?.length).toBeLessThanOrEqual(MAX_MESSAGE_LENGTH);
});
