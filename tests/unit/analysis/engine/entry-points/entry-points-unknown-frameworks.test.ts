/* Code that a framework without a model calls is still checked. */
import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { KAFKA_MODULE, NEW_PRODUCER } from '../../../../harness/linted-project.ts';

describe('the method of an object literal that uses a field from a framework', () => {
  const mixin = (abort: string): string => `${KAFKA_MODULE}
export const methods = {
  async publish(record) {
    const tx = await producer.transaction();
    try { await tx.send(record); } catch (error) {
      this.broker.metrics.count('failed');
      try { await ${abort}; } finally { process.exit(1); }
    }
    await tx.commit().catch(() => process.exit(1));
  },
};`;

  it('is checked after that use', () => {
    expect(rulesIn(mixin('tx.abort().catch(() => tx.abort())'))).toEqual([
      'no-abortable-handling-around-abort',
    ]);
    expect(rulesIn(mixin('tx.abort()'))).toEqual([]);
  });
});

describe('a function that returns the result of an unknown lock', () => {
  const service = (use: string): string => `${KAFKA_MODULE} import { lock } from 'locks';
function exclusively(work) {
  return lock.acquire('producer', async () => {
    const tx = await producer.transaction();
    await work(tx);
    await tx.commit();
  });
}
export async function place(record) {
  try { ${use} exclusively((tx) => tx.send(record)); } catch (error) { console.error(error); }
}`;

  it("passes the callback's error to a caller that awaits it", () => {
    expect(rulesIn(service('await'))).toContain('require-application-recoverable-path');
  });

  it('must be awaited', () => {
    expect(rulesIn(service(''))).toEqual(['no-floating-transaction-call']);
  });

  it('may only register the callback if nothing awaits it, and its name is not that of a lock', () => {
    const registering = service('').replace('lock.acquire', 'hooks.add').replace('{ lock }', '{ hooks }');

    expect(rulesIn(registering)).not.toContain('require-application-recoverable-path');
    expect(rulesIn(registering)).not.toContain('no-floating-transaction-call');
  });
});

describe('a producer that is assigned through a parameter', () => {
  const plugin = (test: string): string => `import { Kafka } from 'kafkajs';
export function register(server) {
  const holder = { current: null };
  server.method('publish', (record) => publish(record, holder));
}
async function publish(record, holder) {
  try {
    if (!holder.current) { holder.current = ${NEW_PRODUCER}; await holder.current.connect(); }
    const tx = await holder.current.transaction();
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    if (${test}) { const old = holder.current; holder.current = null; await old?.disconnect(); }
    throw error;
  }
}`;

  it('is known to outlive the call', () => {
    expect(rulesIn(plugin("error.type === 'INVALID_PRODUCER_EPOCH'"))).toContain(
      'require-application-recoverable-path',
    );
    expect(rulesIn(plugin('true'))).toEqual([]);
  });
});

it('a second abort is reported behind two tests that are never true', () => {
  const publisher = (
    handler: string,
  ): string => `/** @param {import('@confluentinc/kafka-javascript').KafkaJS.Producer} producer */
export async function publish(producer, record) {
  const tx = await producer.transaction();
  try { await tx.send(record); } catch (error) {
    if (!error.abortable) throw error;
    try { await tx.abort(); } catch (failure) { if (!failure.abortable) throw failure; ${handler} }
    return;
  }
  await tx.commit();
}`;

  expect(rulesIn(publisher('await tx.abort();'))).toContain('no-abortable-handling-around-abort');
  expect(rulesIn(publisher('process.exit(1);'))).not.toContain('no-abortable-handling-around-abort');
});
