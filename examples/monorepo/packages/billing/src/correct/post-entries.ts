import type { Tx } from '@acme/kafka-client';
import type { Entry } from '../domain.js';

/** The caller begins and ends the transaction. */
export async function postEntries(tx: Tx, entries: readonly Entry[]): Promise<void> {
  for (const { account, cents } of entries) {
    await tx.send({ topic: 'billing.ledger', messages: [{ key: account, value: String(cents) }] });
  }
}
