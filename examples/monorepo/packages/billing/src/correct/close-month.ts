import { KafkaService } from '@acme/kafka-client';
import { exit } from './exit.js';

const kafka = new KafkaService('billing-month');

export async function closeMonth(month: string, total: number): Promise<void> {
  try {
    const tx = await kafka.producer.transaction();
    await tx.send({ topic: 'billing.totals', messages: [{ key: month, value: String(total) }] });
    await tx.send({ topic: 'billing.months', messages: [{ key: month, value: 'closed' }] });
    await tx.commit();
  } catch (error) {
    exit(error);
  }
}
