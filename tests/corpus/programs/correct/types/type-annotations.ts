import type { Transaction } from 'kafkajs';
import { registry } from './elsewhere.js';
async function put(tx: Transaction, m) {
  await tx.send(m);
}
export async function run(m, one, other) {
  try {
    await put(one, m);
  } catch (e) {
    registry.failed(e);
    await put(other, m);
  }
}
