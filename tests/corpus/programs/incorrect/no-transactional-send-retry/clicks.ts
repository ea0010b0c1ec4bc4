import { setTimeout as delay } from 'node:timers/promises';
import {
  Consumer,
  MultipleErrors,
  Producer,
  stringDeserializers,
  stringSerializers,
  type Message,
} from '@platformatic/kafka';

interface Click {
  visitor: string;
  page: string;
}

const bootstrapBrokers = ['kafka-1:9092', 'kafka-2:9092'];
const producer = new Producer({
  clientId: 'clicks',
  bootstrapBrokers,
  idempotent: true,
  producerId: -1n, producerEpoch: -1, transactionalId: 'clicks-writer',
  serializers: stringSerializers,
});
const consumer = new Consumer({
  clientId: 'clicks',
  groupId: 'clicks',
  bootstrapBrokers,
  autocommit: false,
  deserializers: stringDeserializers,
});

const logRollback = (error: unknown) => console.error('rollback failed', error);
const toMessage = (click: Click, topic = 'clicks') => ({ topic, key: click.visitor, value: JSON.stringify(click) });

// expect: no-transactional-send-retry
export async function storeClick(click: Click): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    let pause = 100;
    do {
      try {
        await tx.send({ messages: [toMessage(click)] });
        pause = 0;
      } catch (error: any) {
        if (pause > 2_000 || !error.findBy?.('canRetry', true)) throw error;
        await delay((pause *= 2));
      }
    } while (pause > 0);
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export function storeScroll(click: Click, done: (error?: Error | null) => void): void {
  producer.beginTransaction({}, (error, tx) => {
    if (error) return done(error);
    const send = (left: number) =>
      tx!.send({ messages: [toMessage(click, 'scrolls')] }, (failure) => {
        if (failure && left > 0) {
          setTimeout(send, 500, left - 1);
        } else if (failure) {
          tx!.abort(() => done(failure));
        } else {
          tx!.commit(done);
        }
      });
    send(3);
  });
}

// expect: no-abortable-handling-around-abort
export async function storeHover(click: Click): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [toMessage(click, 'hovers')] });
  } catch (error) {
    await tx.abort().catch(async (second) => {
      const again = second.findBy?.('apiId', 'TRANSACTION_ABORTABLE');
      await (again ? tx.abort().catch(logRollback) : logRollback(second));
    });
    throw error;
  }
  await tx.commit();
}

// expect: require-application-recoverable-path
export async function storeView(click: Click): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [toMessage(click, 'views')] });
  } catch (error) {
    await tx.abort().catch(logRollback);
    if (!MultipleErrors.isMultipleErrors(error as Error)) throw error;
    console.warn(`view of ${click.page} refused by the brokers`);
    return;
  }
  await tx.commit();
}

// expect: no-abort-after-commit
export async function storeVisit(clicks: Click[]): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: clicks.map((click) => toMessage(click, 'visits')) });
    await tx.commit();
  } catch (error) {
    if (!tx.completed) await tx.abort().catch(logRollback);
    throw error;
  }
}

// expect: no-commit-after-failed-send
export function storeSample(clicks: Click[], done: (error?: Error | null) => void): void {
  const messages = clicks.map((click) => toMessage(click, 'samples'));
  producer.beginTransaction({}, (error, tx) => {
    if (error) return done(error);
    tx!.send({ messages }, (failure, result) => {
      if (failure) console.warn('sample is incomplete', failure);
      else console.debug('sample stored', result);
      tx!.commit(done);
    });
  });
}

// expect: no-commit-after-failed-send
export async function forwardClick(message: Message<string, string, string, string>): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.addConsumer(consumer);
    await tx.send({ messages: [{ topic: 'forwarded', key: message.key, value: message.value }] });
    await tx.addOffset(message).catch((error) => console.warn('offset not stored', error));
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: require-transaction-end
export async function storeJourney(clicks: Click[]): Promise<void> {
  const tx = await producer.beginTransaction();
  for (const click of clicks) {
    if (!click.page) return;
    try {
      await tx.send({ messages: [toMessage(click, 'journeys')] });
    } catch (error) {
      await tx.abort().catch(logRollback);
      throw error;
    }
  }
  await tx.commit();
}

// expect: no-futile-retry
export async function storeGoal(click: Click, left = 3): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [toMessage(click, 'goals')] });
  } catch (error: any) {
    await tx.abort().catch(logRollback);
    const fenced = Boolean(error.findBy?.('apiId', 'PRODUCER_FENCED'));
    if (fenced && left > 0) return storeGoal(click, left - 1);
    throw error;
  }
  await tx.commit();
}

// expect: no-floating-transaction-call
export async function forwardAll(messages: Message<string, string, string, string>[]): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.addConsumer(consumer);
    for (const message of messages) {
      await tx.send({ messages: [{ topic: 'forwarded', key: message.key, value: message.value }] });
      tx.addOffset(message);
    }
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-floating-transaction-call
export async function storeFunnel(clicks: Click[]): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await clicks.reduce<Promise<unknown>>(
      (_previous, click) => tx.send({ messages: [toMessage(click, 'funnels')] }),
      Promise.resolve(),
    );
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: no-unguarded-abort
export async function storeExit(click: Click): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [toMessage(click, 'exits')] });
  } catch (error) {
    if (!tx.completed) await tx.abort();
    throw error;
  }
  await tx.commit();
}

// expect: valid-transaction-call
export async function copyClick(message: Message<string, string, string, string>): Promise<void> {
  const { topic, partition, key, value } = message;
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [{ topic: 'copies', key, value }] });
    await tx.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition, offset: message.offset + 1n }] }] });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
}

// expect: valid-transactional-producer
export async function importClicks(clicks: Click[]): Promise<void> {
  const own = new Producer({ clientId: 'import', bootstrapBrokers, idempotent: true, serializers: stringSerializers });
  try {
    const tx = await own.beginTransaction();
    try {
      await tx.send({ messages: clicks.map((click) => toMessage(click)) });
    } catch (error) {
      await tx.abort().catch(logRollback);
      throw error;
    }
    await tx.commit();
  } finally {
    await own.close().catch(logRollback);
  }
}

// expect: no-dead-error-check
export async function storeSearch(click: Click): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [toMessage(click, 'searches')] });
  } catch (error: any) {
    await tx.abort().catch(logRollback);
    if (error.code === 'PLT_KFK_TIMEOUT') {
      throw new Error(`search for ${click.page} took too long`, { cause: error });
    }
    throw error;
  }
  await tx.commit();
}
