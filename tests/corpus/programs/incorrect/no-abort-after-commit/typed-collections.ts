import type { Producer } from 'kafkajs';
import { open } from './elsewhere.js';

const all = new Map<string, Producer>();
export async function add(key) {
  all.set(key, await open(key));
}
export async function run(key) {
  const own = all.get(key)!;
  {
    const tx = await own.transaction();
    try {
      await tx.commit();
    } catch (e) {
      await tx.abort();
      throw e;
    }
  }
}
