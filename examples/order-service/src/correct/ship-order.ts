import type { Consumer, EachMessagePayload, Offsets, Producer, Transaction } from 'kafkajs';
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

/** kafkajs would deliver the record again to the same producer. The service exits instead, and its next run has a new one. */
async function orExit(log: Log, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    log.error('the record was not processed', error);
    process.exit(1);
  }
}

/** Sends once. After a failure, the next run of the service reads the record again. */
export function requestShipments({ producer, consumer, log }: Deps): Promise<void> {
  return consumer.run({
    autoCommit: false,
    eachMessage: (input) =>
      orExit(log, async () => {
        const { offset, value } = input.message;
        const key = input.message.key ?? offset;
        const transaction = await producer.transaction();
        try {
          await transaction.send({ topic: 'shipments.requested', messages: [{ key, value }] });
          await transaction.sendOffsets(offsetsAfter(input, 'shipments'));
        } catch (error) {
          await rollBack(transaction, log);
          throw error;
        }
        await transaction.commit();
      }),
  });
}

/** Rethrows, so that the consumer does not move past the record. */
export function announceDispatches({ producer, consumer, log }: Deps): Promise<void> {
  return consumer.run({
    autoCommit: false,
    eachMessage: (input) =>
      orExit(log, async () => {
        const { offset, value } = input.message;
        const key = input.message.key ?? offset;
        const transaction = await producer.transaction();
        try {
          await transaction.send({ topic: 'orders.dispatched', messages: [{ key, value }] });
          await transaction.sendOffsets(offsetsAfter(input, 'dispatches'));
        } catch (error) {
          log.error('the dispatch was not announced', error);
          await rollBack(transaction, log);
          throw error;
        }
        await transaction.commit();
      }),
  });
}

function offsetsAfter(
  { topic, partition, message }: EachMessagePayload,
  consumerGroupId: string,
): Offsets & { consumerGroupId: string } {
  const offset = String(BigInt(message.offset) + 1n);
  return { consumerGroupId, topics: [{ topic, partitions: [{ partition, offset }] }] };
}
