import type { Consumer, Producer, Transaction } from 'kafkajs';
import type { Log } from '../domain.js';

interface Deps {
  producer: Producer;
  consumer: Consumer;
  log: Log;
}

/** A failed abort is only logged: the caller rethrows the error that led to it. */
async function rollBack(transaction: Transaction, log: Log): Promise<void> {
  try {
    await transaction.abort();
  } catch (error) {
    log.error('the abort failed, too', error);
  }
}

/** Sends once. A failure crashes the consumer, on which the service exits; its next run reads the record again. */
export function requestShipments({ producer, consumer, log }: Deps): Promise<void> {
  return consumer.run({
    eachMessage: async ({ message: { key, value } }) => {
      const transaction = await producer.transaction();
      try {
        await transaction.send({ topic: 'shipments.requested', messages: [{ key, value }] });
      } catch (error) {
        await rollBack(transaction, log);
        throw error;
      }
      await transaction.commit();
    },
  });
}

/** Rethrows, so that the consumer does not move past the record. */
export function announceDispatches({ producer, consumer, log }: Deps): Promise<void> {
  return consumer.run({
    eachMessage: async ({ message: { key, value } }) => {
      const transaction = await producer.transaction();
      try {
        await transaction.send({ topic: 'orders.dispatched', messages: [{ key, value }] });
      } catch (error) {
        log.error('the dispatch was not announced', error);
        await rollBack(transaction, log);
        throw error;
      }
      await transaction.commit();
    },
  });
}
