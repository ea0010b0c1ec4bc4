import { Kafka, type Transaction } from 'kafkajs';

interface Movement {
  sku: string;
  quantity: number;
}

const kafka = new Kafka({ clientId: 'inventory', brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'inventory-movements', maxInFlightRequests: 1, idempotent: true });
await producer.connect();

const logRollback = (error: unknown) => console.error('rollback failed', error);
const toMessages = (movements: Movement[]) =>
  movements.map((movement) => ({ key: movement.sku, value: JSON.stringify(movement) }));

// expect: no-abort-after-commit
export async function moveStock(from: Movement, to: Movement): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'stock', messages: toMessages([from, to]) });
    await tx.commit();
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
}

// expect: no-abort-after-commit
export async function countStock(movements: Movement[]): Promise<void> {
  const tx = await producer.transaction();
  let finished = false;
  try {
    await tx.send({ topic: 'stock.counts', messages: toMessages(movements) });
    await tx.commit();
    finished = true;
  } finally {
    if (!finished) await tx.abort().catch(logRollback);
  }
}

// expect: no-abort-after-commit
export async function adjustStock(movement: Movement): Promise<void> {
  const undo: Array<() => Promise<void>> = [];
  try {
    const tx = await producer.transaction();
    undo.push(() => tx.abort());
    await tx.send({ topic: 'stock.adjustments', messages: toMessages([movement]) });
    await tx.commit();
  } catch (error) {
    for (const step of undo.reverse()) await step().catch(logRollback);
    throw error;
  }
}

// expect: no-abort-after-commit
export async function inTransaction<T>(work: (tx: Transaction) => Promise<T>): Promise<T> {
  const tx = await producer.transaction();
  return work(tx)
    .then(async (result) => {
      await tx.commit();
      return result;
    })
    .catch(async (error) => {
      await tx.abort().catch(logRollback);
      throw error;
    });
}

// expect: no-abort-after-commit
export async function receiveGoods(movements: Movement[], markReceived: () => Promise<void>): Promise<void> {
  const tx = await producer.transaction();
  let stage = 'sending';
  try {
    await tx.send({ topic: 'stock.received', messages: toMessages(movements) });
    stage = 'committing';
    await tx.commit();
    stage = 'marking';
    await markReceived();
  } catch (error) {
    if (stage !== 'sending') console.error(`goods receipt failed while ${stage}`);
    await tx.abort().catch(logRollback);
    throw error;
  }
}

// expect: no-abort-after-commit
export async function scrapStock(movement: Movement): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'stock.scrapped', messages: toMessages([movement]) });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit().catch(async (error) => {
    if (error.retriable) await tx.abort().catch(logRollback);
    throw error;
  });
}

// expect: no-abort-after-commit
export class StockBatch {
  private tx: Transaction | null = null;

  async store(movements: Movement[]): Promise<void> {
    this.tx = await producer.transaction();
    try {
      await this.tx.send({ topic: 'stock', messages: toMessages(movements) });
      await this.end('commit');
    } catch (error) {
      await this.end('abort').catch(logRollback);
      throw error;
    }
  }

  private async end(how: 'commit' | 'abort'): Promise<void> {
    await (how === 'commit' ? this.tx?.commit() : this.tx?.abort());
  }
}

// expect: no-unguarded-abort
export async function orderStock(movement: Movement): Promise<void> {
  const giveUp = async (tx: Transaction, reason: Error): Promise<never> => {
    console.warn(`purchase of ${movement.sku} given up: ${reason.message}`);
    await tx.abort();
    throw reason;
  };
  const tx = await producer.transaction();
  await tx
    .send({ topic: 'purchases', messages: toMessages([movement]) })
    .catch((error) => giveUp(tx, error));
  await tx.commit();
}

// expect: no-unguarded-abort
export function packStock(movements: Movement[]): Promise<void> {
  return producer.transaction().then((tx) =>
    tx.send({ topic: 'stock.packed', messages: toMessages(movements) }).then(
      () => tx.commit(),
      (error) =>
        tx.abort().then(() => {
          throw error;
        }),
    ),
  );
}

// expect: no-unguarded-abort
export async function auditStock(movements: Movement[], unlock: () => Promise<void>): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'stock.audits', messages: toMessages(movements) });
  } catch (error) {
    await Promise.all([tx.abort(), unlock()]);
    throw error;
  }
  await tx.commit();
  await unlock();
}
