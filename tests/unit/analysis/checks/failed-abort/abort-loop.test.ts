import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';
import { ABORT, HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

describe('a retry helper for the commit and the abort', () => {
  itTellsApart(
    'no-abortable-handling-around-abort',
    [
      twins(
        'one that retries an abortable error, instead of rethrowing it',
        (action) => `async function again(call) {
  for (let left = 3; ; left--) {
    try { return await call(); } catch (error) {
      const isOver = error.name === 'TransactionAbortableException' || left < 0; ${HERE}
      if (isOver) ${action};
      if (error.name !== 'TimeoutException' || left === 0) throw error;
    }
  }
}
export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (error) { await again(() => producer.abortTransaction()).catch(console.warn); throw error; }
  await again(() => producer.commitTransaction());
}`,
        'continue',
        'throw error',
      ),
    ],
    ['no-futile-retry', 'valid-operation-order'],
  );
});

it.each([
  'try { await call(op); } catch (error) { if (RETRIES && left > 1) return resume(op, left - 1); throw error; }',
  'for (;;) try { return await call(op); } catch (error) { if (!(RETRIES) || --left === 0) throw error; }',
  'return call(op).catch((error) => { if (RETRIES) return call(op); throw error; });',
])('reports a shared helper only if it would abort again after an abortable error: %s', (helper) => {
  const program = (test: string): string => `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });
const call = (op) => new Promise((resolve, reject) => op((error) => (error ? reject(error) : resolve())));
const classify = (error) => (error.isTxnRequiresAbort ? 'abort' : error.isRetriable ? 'retry' : 'restart');
async function resume(op, left = 4) { ${helper.replace('RETRIES', `classify(error) ${test}`)} }
export async function publish(value) {
  await call((done) => producer.beginTransaction(done));
  try { producer.produce('t', null, value); await resume((done) => producer.commitTransaction(done)); }
  catch (error) {
    if (classify(error) !== 'abort') process.exit(1);
    await resume((done) => producer.abortTransaction(done)).catch(() => process.exit(1));
    throw error;
  }
}`;

  expect.soft(rulesIn(program("!== 'restart'"))).toContain('no-abortable-handling-around-abort');
  expect.soft(rulesIn(program("=== 'retry'"))).toEqual([]);
});

it('an abort loop with two calls gets one report', () => {
  const text = `import type { KafkaJS } from '@confluentinc/kafka-javascript';
    export async function cancel(tx: KafkaJS.Transaction) {
      let failure = await tx.abort().catch((error) => error);
      for (let round = 0; failure && round < 2; round++) failure = await tx.abort().catch((error) => error);
      return failure;
    }`;

  expect(projectRulesIn(text, 'a.ts')).toEqual(['no-abortable-handling-around-abort']);
});

describe('no-abortable-handling-around-abort', () => {
  itTellsApart('no-abortable-handling-around-abort', [
    twins(
      "a second abort on a type of the file's own that spells the Kafka API",
      (
        handler,
      ) => `interface Unit { send(r: { topic: string; messages: object[] }): Promise<void>; sendOffsets(o: object): Promise<void>; commit(): Promise<void>; abort(): Promise<void> }
export async function run(source: { transaction(): Promise<Unit> }, job: (unit: Unit) => Promise<void>) {
  const tx = await source.transaction();
  try { await job(tx); } catch (e) {
    try { await tx.abort(); } catch (again) { ${handler} } ${HERE}
    throw e;
  }
  await tx.commit();
}`,
      ABORT,
      'console.warn(again);',
    ),
  ]);
});

it.each([
  ['', true],
  ['if (!aborted.has(record.id))', false],
])('reports an abort in a shared catch unless a flag may keep it the first: %s', (guard, isReported) => {
  const code = `const aborted = new Set();
    export async function publish(producer: import('kafkajs').Producer, record) {
      const tx = await producer.transaction();
      try {
        await tx.send(record);
        if (!isValid(record)) { aborted.add(record.id); await tx.abort(); return; }
      } catch (error) { ${guard} await tx.abort(); throw error; }
      await tx.commit();
    }`;

  expect(rulesIn(code, 'program.ts').includes('no-abortable-handling-around-abort')).toBe(isReported);
});

describe("an abort's error that is wrapped in an unknown class", () => {
  const wrapping = (
    error: string,
  ): string => `import { KafkaException, TransactionAbortableException } from '@example/kafka';
export async function deliver(producer, record) {
  let needsAbort = false;
  for (;;) { ${HERE}
    try {
      if (needsAbort) await producer.abortTransaction().catch((cause) => { throw ${error}; });
      await producer.beginTransaction();
      await producer.send(record);
      return await producer.commitTransaction();
    } catch (error) {
      if (!(error instanceof TransactionAbortableException)) throw error;
      needsAbort = true;
    }
  }
}`;

  itTellsApart(
    'no-abortable-handling-around-abort',
    ["('The abort has failed', { cause })", '(cause.message)', '()'].map((args) =>
      twins(
        `the abortable class with ${args}`,
        wrapping,
        `new TransactionAbortableException${args}`,
        `new KafkaException${args}`,
        // knownFalse: a test of a new error that holds nothing of the abort's is not seen as a test of that.
        args === '()' ? 'correct' : undefined,
      ),
    ),
  );
});
