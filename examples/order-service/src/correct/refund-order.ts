import kafkajs, { type Producer } from 'kafkajs';
import type { Log, Order, Payment } from '../domain.js';

const { KafkaJSNumberOfRetriesExceeded } = kafkajs;

interface Deps {
  producer: Producer;
  /** Creates a producer with the transactional id that is reserved for refunds. */
  createProducer: () => Producer;
  log: Log;
}

export function createRefunds({ producer, createProducer, log }: Deps) {
  /**
   * Starts again only after a send that timed out and an abort that succeeded, never after a commit. Each attempt has a new producer:
   * the old one would have its next record acknowledged and dropped as a duplicate.
   */
  async function refund(payment: Payment): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      const fresh: Producer = createProducer();
      try {
        await fresh.connect();
        const transaction = await fresh.transaction();
        try {
          await transaction.send({
            topic: 'payments.refunded',
            messages: [{ key: payment.id, value: JSON.stringify(payment) }],
          });
        } catch (error) {
          try {
            await transaction.abort();
          } catch (abortError) {
            throw new AggregateError(
              [error, abortError],
              `refund ${payment.id} is neither written nor rolled back`,
            );
          }
          if (!(error instanceof KafkaJSNumberOfRetriesExceeded) || attempt === 5) {
            throw error;
          }
          log.warn('the refund is written again', error);
          continue;
        }
        await transaction.commit();
        return;
      } finally {
        await fresh.disconnect().catch((closeError: unknown) => {
          log.warn('the disconnect failed', closeError);
        });
      }
    }
  }

  async function returnLines(order: Order): Promise<void> {
    const transaction = await producer.transaction();
    try {
      for (const { sku, quantity } of order.lines) {
        await transaction.send({
          topic: 'stock.returned',
          messages: [{ key: sku, value: String(quantity) }],
        });
      }
    } catch (error) {
      await transaction.abort().catch((abortError: unknown) => {
        log.warn('the abort failed, too', abortError);
      });
      throw error;
    }
    await transaction.commit();
  }

  return { refund, returnLines };
}
