import { beginTransaction } from '@acme/kafka-client';
import type { Charge } from '../domain.js';
import { exit } from './exit.js';

export async function refundCharge({ account, cents }: Charge): Promise<void> {
  try {
    const tx = await beginTransaction();
    await tx.send({ topic: 'billing.refunds', messages: [{ key: account, value: String(cents) }] });
    await tx.commit();
  } catch (error) {
    exit(error);
  }
}
