/* With the Java client's API, a caller must learn of a failed abort, or it keeps a dead producer. */
import { describe, expect, it } from 'vitest';
import { fixesIn, harmsOfJavaFixes } from '../../../harness/fixes/java-suggestions.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { offersOf } from '../../../harness/offered.ts';

const WORK = 'await producer.send(record); await producer.commitTransaction();';
const publisher = (body: string, head = '', type = ''): string => `${head}
export async function publish(producer${type}, record) {
  await producer.initTransactions();
  await producer.beginTransaction();
  ${body}
}`;

describe.each<[string, string, RegExp]>([
  [
    'a rethrow',
    `try { ${WORK} } catch (error) { await producer.abortTransaction(); console.error(error.message); }`,
    /recoverable-path/,
  ],
  [
    'an `await`',
    `try { ${WORK} } catch (error) {
      if (error.name === 'TransactionAbortableException') producer.abortTransaction();
      throw error;
    }`,
    /floating/,
  ],
])('the suggestion that adds %s', (_name, body, rule) => {
  const code = publisher(body);

  it('throws both errors if the abort fails', () => {
    expect(offersOf(code, 'app.js', rule)[0]?.output).toContain('new AggregateError([error, abortError]');
    expect(harmsOfJavaFixes(code, fixesIn(messagesOf(code, 'app.js')))).toEqual([]);
  });

  it("lets the abort's error propagate if it cannot write an AggregateError", () => {
    const [offer] = offersOf(`${code} class AggregateError {}`, 'app.js', rule);

    expect(offer?.output).toContain('await producer.abortTransaction();');
  });
});

describe('an added abort', () => {
  const looping = (head: string, type = ''): string => `${head}
    export async function run(producer${type}, poll) {
      await producer.initTransactions();
      while (true) {
        const record = await poll();
        await producer.beginTransaction();
        if (!record) continue;
        try { ${WORK} } catch (error) { END process.exit(1); }
      }
    }`;
  const addedAbortIn = (code: string, end = ''): string | undefined =>
    /await producer\.(\w+)\(\);\s+continue/.exec(
      offersOf(code.replace('END', end), 'app.ts', /transaction-end/)[0]?.output ?? '',
    )?.[1];

  it("has Java's name, unless the code or the type shows another", () => {
    const type = 'interface Link { beginTransaction(): Promise<void>; cancelTransaction(): Promise<void> }';
    const rollBack = "if (error.name === 'TransactionAbortableException') await producer.rollback();";

    expect(addedAbortIn(looping(''))).toBe('abortTransaction');
    expect(addedAbortIn(looping(''), rollBack)).toBe('rollback');
    expect(addedAbortIn(looping(type, ': Link'))).toBe('cancelTransaction');
  });

  it('is not offered if the caller goes on to its next record', () => {
    const code = `import { KafkaProducer } from 'java-kafka';
const producer = new KafkaProducer({ 'transactional.id': 'orders' });
await producer.initTransactions();
async function publish(record) {
  await producer.beginTransaction();
  await producer.send(record);
  await producer.commitTransaction();
}
for (const value of process.argv) await publish({ topic: 'orders', value }).catch(console.error);`;

    expect(offersOf(code, 'app.js', /transaction-end/)[0]?.output).toBe(code);
  });

  it('throws both errors in the `catch` that the fix writes', () => {
    const code = `export async function publish(producer, input) {
  await producer.beginTransaction();
  const record = orderSchema.parse(input);
  await producer.send(record).catch(async (failure) => {
    await producer.abortTransaction().catch(() => process.exit(1));
    await producer.close();
    throw failure;
  });
  await producer.commitTransaction();
}`;

    expect(offersOf(code, 'app.js', /transaction-end/)[0]?.output).toContain(`  } catch (error) {
    await producer.abortTransaction().catch((abortError) => {
      throw new AggregateError([error, abortError], 'Failed to abort the transaction');
    });
    throw error;`);
  });
});

it('finds a guard that only logs, and a method that the program does not have', () => {
  const code = 'await producer.abortTransaction();';
  const harmsOf = (text: string): string[] => harmsOfJavaFixes(code, [{ range: [0, code.length], text }]);

  expect(harmsOf('await producer.abortTransaction().catch(log);')).toHaveLength(1);
  expect(harmsOf('await producer.abort();')).toHaveLength(1);
});

const typedAs = (abort: string): string =>
  `interface Producer { initTransactions(): Promise<void>; beginTransaction(): Promise<void>;
    send(record: unknown): Promise<void>; commitTransaction(): Promise<void>; ${abort} }`;

it.each([
  ['abortTransaction(): Promise<void>;', true],
  ['abortTransaction(reason: string): Promise<void>;', false],
  ['', false],
])('adds an abort only if the type allows it: `%s`', (abort, isOffered) => {
  const code = publisher(`if (!record) return; ${WORK}`, typedAs(abort), ': Producer');
  const outputs = offersOf(code, 'app.ts', /transaction-end/).map(({ output }) => output);

  expect(outputs.some((output) => output.includes('producer.abortTransaction()'))).toBe(isOffered);
});

it('adds no `.catch()` to an abort that blocks', () => {
  const body = `try { ${WORK} } catch (error) { await producer.abortTransaction(); console.error(error); }`;
  const code = publisher(body, typedAs('abortTransaction(): void;'), ': Producer');

  expect(offersOf(code, 'app.ts', /recoverable-path/)[0]?.output).toMatch(
    /abortTransaction\(\);[^]*throw error/,
  );
});

it('does not leave a handler that only logs when it removes a second abort', () => {
  const code = publisher(`try { ${WORK} } catch (error) {
    try { await producer.abortTransaction(); } catch (failure) { console.warn(failure); await producer.abortTransaction(); }
    throw error;
  }`);
  const outputs = offersOf(code, 'app.js', /around-abort/).map(({ output }) =>
    output.includes('throw failure'),
  );

  expect(outputs).toEqual([true]);
});
