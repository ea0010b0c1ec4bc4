import type { Order } from '../domain.js';
import { transact } from '../transact.js';

/** A failure ends the process: the producer may be unusable, and only a restart replaces it. */
export async function cancelOrder(order: Order): Promise<void> {
  await transact(async (transaction) => {
    await transaction.send({
      topic: 'orders.cancelled',
      messages: [{ key: order.id, value: JSON.stringify(order) }],
    });
  }).catch((error: unknown) => {
    console.error('the order may not be cancelled', error);
    process.exit(1);
  });
}
