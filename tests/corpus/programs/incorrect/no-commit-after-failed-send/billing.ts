import { Kafka, type EachMessagePayload, type ProducerRecord } from 'kafkajs';

interface Invoice {
  id: string;
  customer: string;
  cents: number;
}

const kafka = new Kafka({ clientId: 'billing', brokers: (process.env.KAFKA_BROKERS ?? 'localhost:9092').split(',') });
const producer = kafka.producer({
  transactionalId: 'billing-producer',
  idempotent: true,
  maxInFlightRequests: 1,
  transactionTimeout: 30_000,
});
await producer.connect();

const logRollback = (error: unknown) => console.error('could not roll back', error);
const toRecord = (invoice: Invoice, topic = 'invoices'): ProducerRecord => ({
  topic,
  messages: [{ key: invoice.customer, value: JSON.stringify(invoice) }],
});

// expect: no-commit-after-failed-send
export async function closeMonth(invoices: Invoice[]): Promise<void> {
  const records = invoices.map((invoice) => toRecord(invoice));
  const tx = await producer.transaction();
  await Promise.allSettled(records.map((record) => tx.send(record)));
  await tx.commit();
  console.info(`month closed with ${records.length} invoices`);
}

// expect: no-commit-after-failed-send
export async function chargeAll(invoices: Invoice[]): Promise<number> {
  const tx = await producer.transaction();
  let charged = 0;
  for (const invoice of invoices) {
    try {
      await tx.send(toRecord(invoice, 'charges'));
      charged += invoice.cents;
    } catch (error) {
      console.error(`invoice ${invoice.id} was not charged`, error);
    }
  }
  await tx.commit();
  return charged;
}

// expect: no-commit-after-failed-send
export async function remind(invoices: Invoice[]): Promise<void> {
  const problems: unknown[] = [];
  const tx = await producer.transaction();
  for (const invoice of invoices) {
    await tx.send(toRecord(invoice, 'reminders')).catch((error) => problems.push(error));
  }
  if (problems.length > 5) {
    await tx.abort().catch(logRollback);
    throw new AggregateError(problems, 'too many reminders failed');
  }
  await tx.commit();
}

// expect: no-commit-after-failed-send
export async function refund(invoice: Invoice): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord(invoice, 'refunds'));
    await tx.send(toRecord({ ...invoice, cents: -invoice.cents }, 'bookings'));
  } finally {
    await tx.commit();
  }
}

// expect: no-commit-after-failed-send
export async function settle(invoices: Invoice[]): Promise<number> {
  const tx = await producer.transaction();
  const outcomes: Outcome[] = [];
  for (const invoice of invoices) {
    outcomes.push(await attempt(() => tx.send(toRecord(invoice, 'settlements'))));
  }
  const settled = outcomes.filter((outcome) => outcome.ok);
  await tx.commit();
  return settled.length;
}

type Outcome = { ok: true } | { ok: false; error: unknown };

async function attempt(run: () => Promise<unknown>): Promise<Outcome> {
  try {
    await run();
    return { ok: true };
  } catch (error) {
    return { ok: false, error };
  }
}

// expect: no-commit-after-failed-send
export async function archive(invoices: Invoice[]): Promise<void> {
  const tx = await producer.transaction();
  for (const invoice of invoices) {
    try {
      await tx.send(toRecord(invoice, 'invoice-archive'));
    } catch (error: any) {
      if (error.type === 'MESSAGE_TOO_LARGE') {
        console.warn(`invoice ${invoice.id} is too large for the archive`);
        continue;
      }
      await tx.abort().catch(logRollback);
      throw error;
    }
  }
  await tx.commit();
}

// expect: no-commit-after-failed-send
export async function issueStatement(invoice: Invoice): Promise<string | undefined> {
  const tx = await producer.transaction();
  const written = await tx.send(toRecord(invoice, 'statements')).catch(() => undefined);
  await tx.commit();
  const position = written?.[0]?.baseOffset;
  console.debug(`statement for ${invoice.customer} at ${position ?? 'unknown'}`);
  return position;
}

// expect: no-commit-after-failed-send
export async function onPayment({ topic, partition, message }: EachMessagePayload): Promise<void> {
  const offset = (BigInt(message.offset) + 1n).toString();
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'receipts', messages: [{ key: message.key, value: message.value }] });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx
    .sendOffsets({ consumerGroupId: 'billing', topics: [{ topic, partitions: [{ partition, offset }] }] })
    .catch((error) => console.warn('offset will be stored with the next payment', error));
  await tx.commit();
}

// expect: no-commit-after-failed-send
export async function correct(invoice: Invoice, corrections: Invoice[]): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord(invoice, 'corrections'));
    for (const correction of corrections) await tx.send(toRecord(correction, 'corrections'));
  } catch (error) {
    await tx.commit().catch((second) => console.error('partial corrections not stored', second));
    throw error;
  }
  await tx.commit();
}
