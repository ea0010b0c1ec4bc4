import type { Consumer, EachMessagePayload, Offsets, Producer, Transaction } from 'kafkajs';
import type { Log } from '../domain.js';

interface Deps {
  producer: Producer;
  consumer: Consumer;
  log: Log;
}

/** An abort never raises an abortable error, so the first branch is dead. */
async function rollBack(transaction: Transaction, log: Log): Promise<void> {
  try {
    await transaction.abort();
  } catch (error) {
    if ((error as { type?: string }).type === 'TRANSACTION_ABORTABLE') {
      log.warn('the transaction still needs an abort', error);
    }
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

/** The send is repeated although its first copy may have arrived: the parcel can be requested twice. */
export function requestShipments({ producer, consumer, log }: Deps): Promise<void> {
  return consumer.run({
    autoCommit: false,
    eachMessage: (input) =>
      orExit(log, async () => {
        const { key, value } = input.message;
        const transaction = await producer.transaction();
        try {
          for (let attempt = 1; ; attempt += 1) {
            try {
              await transaction.send({ topic: 'shipments.requested', messages: [{ key, value }] });
              break;
            } catch (error) {
              if (attempt === 3) throw error;
            }
          }
          await transaction.sendOffsets(offsetsAfter(input, 'shipments'));
        } catch (error) {
          await rollBack(transaction, log);
          throw error;
        }
        await transaction.commit();
      }),
  });
}

/** The error is only logged, so the consumer moves on to the next record with a producer that may be fenced. */
export function announceDispatches({ producer, consumer, log }: Deps): Promise<void> {
  return consumer.run({
    autoCommit: false,
    eachMessage: (input) =>
      orExit(log, async () => {
        const { key, value } = input.message;
        const offsets = offsetsAfter(input, 'dispatches');
        const transaction = await producer.transaction();
        try {
          await transaction.send({ topic: 'orders.dispatched', messages: [{ key, value }] });
          await transaction.sendOffsets(offsets);
        } catch (error) {
          log.error('the dispatch was not announced', error);
          await rollBack(transaction, log);
          return;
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
