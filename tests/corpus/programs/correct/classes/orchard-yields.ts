import { AsyncLocalStorage } from 'node:async_hooks';
import type { Producer, Transaction } from 'kafkajs';

const current = new AsyncLocalStorage<Transaction>();

function transactional<This extends { readonly producer: Producer }, Args extends unknown[], R>(
  method: (this: This, ...args: Args) => Promise<R>,
  context: ClassMethodDecoratorContext,
) {
  return async function (this: This, ...args: Args): Promise<R> {
    const tx = await this.producer.transaction();
    let result: R;
    try {
      result = await current.run(tx, () => method.apply(this, args));
    } catch (err) {
      try {
        await tx.abort();
      } catch (abortErr) {
        throw new AggregateError([err, abortErr], `${String(context.name)} was not rolled back`);
      }
      throw err;
    }
    await tx.commit();
    return result;
  };
}

async function emit(topic: string, key: string, body: unknown): Promise<void> {
  const tx = current.getStore();
  if (!tx) throw new Error(`no transaction for ${topic}`);
  await tx.send({ topic, messages: [{ key, value: JSON.stringify(body) }] });
}

export class Orchard {
  constructor(readonly producer: Producer) {}

  @transactional
  async harvest(row: string, kilos: number): Promise<number> {
    await emit('orchard.harvested', row, { kilos });
    await emit('orchard.stock', 'apples', { delta: kilos });
    return kilos;
  }

  @transactional
  async spoil(row: string, kilos: number): Promise<void> {
    await emit('orchard.stock', 'apples', { delta: -kilos, row });
  }
}
