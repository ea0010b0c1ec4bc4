import type { Producer } from 'kafkajs';
import { createPool } from 'generic-pool';
const pool = createPool<Producer>({ create, validate });
export async function publish(record) {
  const own = await pool.acquire();
  const tx = await own.transaction();
  try {
    await tx.send(record);
  } catch (e) {
    await pool.destroy(own);
    throw e;
  }
  await tx.commit();
}
