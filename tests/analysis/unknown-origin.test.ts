/* A report on a producer of unknown origin must hold for every client and factory that it may come from. */
import { expect, it } from 'vitest';
import { lint } from '../harness/lint.js';

const rulesOf = (code: string): string[] => lint(code, 'a.js').map(({ rule }) => rule);

it('accepts an abort that depends on isActive(), which kafkajs clears at the commit', () => {
  const guarded = (test: string): string => `export async function publish(producer, messages) {
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); await tx.commit(); }
  catch (error) { if (${test}) await tx.abort().catch(console.error); throw error; }
}`;

  expect(rulesOf(guarded('tx.isActive()'))).toEqual([]);
  expect(rulesOf(guarded('tx'))).toEqual(['no-abort-after-commit']);
});

it.each(["kafka.producer({ transactionalId: 't' })", 'create(options)'])(
  'takes `%s` after a failure for a new producer',
  (creation) => {
    const pump = (recovery: string): string => `export function createPump({ kafka, create, options }) {
  let producer = ${creation};
  return async (batches) => {
    for (const messages of batches) {
      const tx = await producer.transaction();
      try { await tx.send({ topic: 't', messages }); await tx.commit(); }
      catch (error) { ${recovery} }
    }
  };
}`;

    expect(rulesOf(pump(`await producer.disconnect(); producer = ${creation};`))).toEqual([]);
    expect(rulesOf(pump('console.error(error);'))).toContain('require-application-recoverable-path');
  },
);

it('recognises a call that only an error of the client leads to', () => {
  const code = `export async function publish(producer, record) {
  await producer.beginTransaction();
  await producer.send(record).catch((error) => {
    if (error.name !== 'TimeoutException') throw error;
    return producer.send(record);
  });
  await producer.commitTransaction();
}`;

  expect(rulesOf(code)).toContain('no-transactional-send-retry');
  expect(rulesOf(code)).not.toContain('no-commit-after-failed-send');
});
