import { Kafka, type Transaction } from 'kafkajs';

const kafka = new Kafka({ clientId: 'invoicing', brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'invoice-runs', idempotent: true, maxInFlightRequests: 1 });

interface Invoice {
  id: string;
  region: string;
  total: number;
  issued: string;
  published?: boolean;
  lines: { sku: string; amount: number }[];
}

const stateOf = new WeakMap<Transaction, 'sending' | 'ending'>();
const toMessage = (invoice: Invoice) => ({ key: invoice.id, value: JSON.stringify(invoice) });
const logAbort = (error: unknown) => console.error('abort failed', error);

export const start = () => producer.connect();
export const stop = () => producer.disconnect();

// The Set holds the handles whose end was already asked for; those are not aborted.
export async function publishWithSet(invoices: Invoice[]) {
  const ending = new Set<Transaction>();
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'invoices', messages: invoices.map(toMessage) });
    ending.add(tx);
    await tx.commit();
  } catch (error) {
    if (!ending.has(tx)) await tx.abort().catch(logAbort);
    throw error;
  }
}

// The first failed topic ends the loop, and a Map with an entry means abort and throw, never commit.
export async function publishWithErrorMap(invoice: Invoice, topics: string[]) {
  const errors = new Map<string, unknown>();
  const tx = await producer.transaction();
  for (const topic of topics) {
    try {
      await tx.send({ topic, messages: [toMessage(invoice)] });
    } catch (error) {
      errors.set(topic, error);
      break;
    }
  }
  if (errors.size > 0) {
    await tx.abort().catch(logAbort);
    throw new AggregateError(errors.values(), `not published: ${[...errors.keys()].join()}`);
  }
  await tx.commit();
}

// Every outcome is an object; one with an `error` key stops the sends and turns the commit into an abort.
export async function publishWithOutcomes(invoice: Invoice, topics: string[]) {
  const tx = await producer.transaction();
  const outcomes: { topic: string; error?: unknown }[] = [];
  for (const topic of topics) {
    if (outcomes.some((outcome) => 'error' in outcome)) break;
    const sent = tx.send({ topic, messages: [{ key: invoice.id, value: String(invoice.total) }] });
    outcomes.push(await sent.then(() => ({ topic }), (error) => ({ topic, error })));
  }
  const failed = outcomes.find((outcome) => 'error' in outcome);
  if (failed !== undefined) {
    await tx.abort().catch(logAbort);
    throw failed.error;
  }
  await tx.commit();
}

// reduce chains the sends one after the other; the chain is awaited and stops at the first failure.
export async function publishInOrder(invoices: Invoice[]) {
  const messages = invoices.map(toMessage);
  const tx = await producer.transaction();
  try {
    await messages.reduce<Promise<unknown>>(
      (before, message) => before.then(() => tx.send({ topic: 'invoices', messages: [message] })),
      Promise.resolve(),
    );
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw error;
  }
  await tx.commit();
}

// `every` refuses the whole run before there is a transaction that would have to be ended.
export async function publishPositive(invoices: Invoice[]) {
  if (!invoices.every((invoice) => invoice.total > 0)) {
    throw new RangeError('an invoice without an amount');
  }
  const tx = await producer.transaction();
  try {
    await tx.sendBatch({ topicMessages: [{ topic: 'invoices', messages: invoices.map(toMessage) }] });
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw error;
  }
  await tx.commit();
}

// findIndex gives the place where the last run stopped; -1 leaves before the begin.
export async function publishRest(invoices: Invoice[]) {
  const from = invoices.findIndex((invoice) => !invoice.published);
  if (from === -1) return 0;
  const rest = invoices.slice(from);
  const tx = await producer.transaction();
  try {
    for (const invoice of rest) await tx.send({ topic: 'invoices', messages: [toMessage(invoice)] });
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw error;
  }
  await tx.commit();
  return rest.length;
}

// flatMap turns the invoices into lines; both topics go through the handle in one transaction.
export async function publishLines(invoices: Invoice[]) {
  const lines = invoices.flatMap(({ id, lines }) => lines.map(({ sku, amount }) => ({ key: id, value: `${sku}:${amount}` })));
  const heads = invoices.map(({ id, issued }) => ({ key: id, value: issued }));
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'invoice-lines', messages: lines });
    await tx.send({ topic: 'invoice-heads', messages: heads });
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw error;
  }
  await tx.commit();
}

// All regions share one transaction, which ends once, after the loop over the groups.
export async function publishByRegion(invoices: Invoice[]) {
  const regions = Object.groupBy(invoices, (invoice) => invoice.region);
  const tx = await producer.transaction();
  try {
    for (const [region, group = []] of Object.entries(regions)) {
      await tx.send({ topic: `invoices-${region}`, messages: group.map(toMessage) });
    }
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw error;
  }
  await tx.commit();
}

// The last element of a copied array tells whether the commit was already under way.
export async function publishWithSteps(invoice: Invoice) {
  let steps = ['open', 'open'];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'invoices', messages: [toMessage(invoice)] });
    steps = steps.with(0, 'sent').with(-1, 'committing');
    await tx.commit();
  } catch (error) {
    if (steps.at(-1) === 'open') await tx.abort().catch(logAbort);
    throw error;
  }
}

// The state lives beside the handle in a WeakMap and changes before the commit does anything.
export async function publishWithWeakMap(invoice: Invoice) {
  const tx = await producer.transaction();
  stateOf.set(tx, 'sending');
  try {
    await tx.send({ topic: 'invoices', messages: [toMessage(invoice)] });
    stateOf.set(tx, 'ending');
    await tx.commit();
  } catch (error) {
    if (stateOf.get(tx) === 'sending') await tx.abort().catch(logAbort);
    throw error;
  }
}

// A topic still marked as pending means that a send failed; after the last one only the commit can.
export async function publishPending(invoice: Invoice, topics: string[]) {
  const targets = new Set(topics);
  const pending = Object.fromEntries([...targets].map((topic) => [topic, true]));
  const tx = await producer.transaction();
  try {
    for (const topic of targets) {
      await tx.send({ topic, messages: [toMessage(invoice)] });
      pending[topic] = false;
    }
    await tx.commit();
  } catch (error) {
    if (Object.values(pending).some(Boolean)) await tx.abort().catch(logAbort);
    throw error;
  }
}

// A transaction takes fifty invoices or what is left, so the last index always closes the last one.
export async function publishInFifties(invoices: Invoice[]) {
  let tx: Transaction | undefined;
  for (const [index, invoice] of invoices.entries()) {
    tx ??= await producer.transaction();
    try {
      await tx.send({ topic: 'invoices', messages: [toMessage(invoice)] });
    } catch (error) {
      await tx.abort().catch(logAbort);
      throw error;
    }
    if (index % 50 === 49 || index === invoices.length - 1) {
      const full = tx;
      tx = undefined;
      await full.commit();
    }
  }
}
