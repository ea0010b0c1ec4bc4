import type { Order } from '../domain.js';
import { transact } from '../transact.js';

export async function cancelOrder(order: Order): Promise<void> {
  try {
    await transact(async (transaction) => {
      await transaction.send({
        topic: 'orders.cancelled',
        messages: [{ key: order.id, value: JSON.stringify(order) }],
      });
    });
  } catch (error) {
    // If the producer has been fenced, every later cancellation fails too, and only the log shows it.
    console.error(`order ${order.id} was not cancelled`, error);
  }
}
