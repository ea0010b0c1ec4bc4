import { setTimeout as delay } from 'node:timers/promises';
import retry from 'async-retry';
import { ExponentialBackoff, handleAll, retry as retryPolicy } from 'cockatiel';
import { Kafka, type ProducerRecord, type Transaction } from 'kafkajs';
import pRetry from 'p-retry';

interface Order {
  id: string;
  customer: string;
  lines: string[];
}

const kafka = new Kafka({ clientId: 'orders', brokers: ['kafka-1:9092', 'kafka-2:9092'] });
const producer = kafka.producer({ transactionalId: 'orders-writer-1', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();

const logRollback = (error: unknown) => console.error('rollback failed', error);
const toRecord = (topic: string, order: Order): ProducerRecord => ({
  topic,
  messages: [{ key: order.id, value: JSON.stringify(order) }],
});

// expect: no-transactional-send-retry
export async function publishOrder(order: Order): Promise<void> {
  const record = toRecord('orders', order);
  const tx = await producer.transaction();
  try {
    let attemptsLeft = 4;
    let delivered = false;
    while (!delivered) {
      delivered = await tx.send(record).then(
        () => true,
        async (error) => {
          if (--attemptsLeft === 0) throw error;
          await delay(250);
          return false;
        },
      );
    }
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function shipOrder(order: Order): Promise<void> {
  const tx = await producer.transaction();
  const push = async (left: number): Promise<void> => {
    try {
      await tx.send(toRecord('shipments', order));
    } catch (error) {
      if (left === 0 || (error as Error).name !== 'KafkaJSNumberOfRetriesExceeded') throw error;
      await push(left - 1);
    }
  };
  try {
    await push(3);
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function invoiceOrder(order: Order): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord('orders.invoiced', order));
    await pRetry(() => tx.send(toRecord('invoices', order)), { retries: 3, minTimeout: 100 });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function splitOrder(order: Order, parts: Order[]): Promise<void> {
  const topicMessages = [toRecord('orders', order), ...parts.map((part) => toRecord('orders.parts', part))];
  const tx = await producer.transaction();
  try {
    await retry(
      async (bail) => {
        try {
          await tx.sendBatch({ topicMessages });
        } catch (error: any) {
          if (error.cause?.type !== 'NOT_ENOUGH_REPLICAS') return bail(error);
          throw error;
        }
      },
      { retries: 5 },
    );
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function importOrders(orders: Order[]): Promise<void> {
  const pending = orders.map((order) => toRecord('orders', order));
  const tx = await producer.transaction();
  try {
    let failures = 0;
    for (let record = pending.shift(); record; record = pending.shift()) {
      try {
        await tx.send(record);
      } catch (error) {
        if (++failures > 10) throw error;
        pending.push(record);
      }
    }
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function cancelOrder(order: Order): Promise<void> {
  const tx = await producer.transaction();
  try {
    for (let round = 0; ; round++) {
      const problem = await tx.send(toRecord('cancellations', order)).then(
        () => undefined,
        (error) => error,
      );
      if (!problem) break;
      if (advise(problem, round) === 'stop') throw problem;
    }
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

function advise(error: { cause?: Error }, round: number): 'again' | 'stop' {
  return round < 3 && error.cause?.name === 'KafkaJSRequestTimeoutError' ? 'again' : 'stop';
}

// expect: no-transactional-send-retry
export async function returnOrder(order: Order): Promise<void> {
  const record = toRecord('returns', order);
  const tx = await producer.transaction();
  const sendLater = () =>
    new Promise((resolve, reject) => {
      setTimeout(() => tx.send(record).then(resolve, reject), 1_000);
    });
  try {
    await tx.send(record).catch(sendLater);
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function confirmOrder(order: Order): Promise<void> {
  const policy = retryPolicy(handleAll, { maxAttempts: 3, backoff: new ExponentialBackoff() });
  const tx = await producer.transaction();
  try {
    await policy.execute(() => tx.send(toRecord('confirmations', order)));
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export class OrderWriter {
  #tx?: Transaction;
  #failures = 0;

  async write(order: Order): Promise<void> {
    this.#tx = await producer.transaction();
    try {
      await this.#push(toRecord('orders', order));
    } catch (error) {
      await this.#tx.abort().catch(logRollback);
      throw error;
    }
    await this.#tx.commit();
  }

  async #push(record: ProducerRecord): Promise<void> {
    try {
      await this.#tx!.send(record);
    } catch (error) {
      if (++this.#failures % 3 === 0) throw error;
      await this.#push(record);
    }
  }
}

// expect: no-abortable-handling-around-abort
export async function reserveStock(order: Order): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord('reservations', order));
  } catch (error) {
    let rolledBack = false;
    for (let i = 0; i < 3 && !rolledBack; i++) {
      rolledBack = await tx.abort().then(
        () => true,
        () => false,
      );
    }
    throw error;
  }
  await tx.commit();
}

// expect: no-abortable-handling-around-abort
export async function releaseStock(order: Order): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord('releases', order));
  } catch (error) {
    await pRetry(() => tx.abort(), { retries: 2 }).catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-abortable-handling-around-abort
export async function holdOrder(order: Order): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord('holds', order));
  } catch (error) {
    await tx.abort().catch((second: Error) => {
      switch (second.name) {
        case 'TransactionAbortableException':
          return tx.abort().catch(logRollback);
        default:
          return logRollback(second);
      }
    });
    throw error;
  }
  await tx.commit();
}

// expect: no-abortable-handling-around-abort
export async function resumeOrder(order: Order): Promise<void> {
  const rollback = async (tx: Transaction, left: number): Promise<void> => {
    try {
      await tx.abort();
    } catch (error) {
      logRollback(error);
      if (left > 0) await rollback(tx, left - 1);
    }
  };
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord('holds', order));
  } catch (error) {
    await rollback(tx, 2);
    throw error;
  }
  await tx.commit();
}
