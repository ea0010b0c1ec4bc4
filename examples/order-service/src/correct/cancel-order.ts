import type { Order } from '../domain.js';
import { transact } from '../transact.js';

/** A failure reaches the caller, which must then end the process: the producer may be unusable. */
export async function cancelOrder(order: Order): Promise<void> {
  await transact(async (transaction) => {
    await transaction.send({
      topic: 'orders.cancelled',
      messages: [{ key: order.id, value: JSON.stringify(order) }],
    });
  });
}
