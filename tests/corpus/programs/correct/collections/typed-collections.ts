import type { Producer } from 'kafkajs';
import { open } from './elsewhere.js';
async function write(own: Producer, m) {
  const tx = await own.transaction();
  try {
    await tx.send(m);
  } catch (e) {
    await tx.abort().catch(console.warn);
    throw e;
  }
  await tx.commit();
}
export class Tenants {
  private readonly all = new Map<string, Producer>();
  private async of(key: string) {
    let own = this.all.get(key);
    if (!own) {
      own = await open(key);
      this.all.set(key, own);
    }
    return own;
  }
  async run(key: string, rows) {
    const failures = [];
    for (const row of rows) {
      const own = await this.of(key);
      try {
        await write(own, row);
      } catch (e) {
        failures.push(e);
        this.all = new Map();
      }
    }
    return failures;
  }
}
