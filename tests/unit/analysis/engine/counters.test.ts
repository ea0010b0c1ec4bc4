import { describe, expect, it } from 'vitest';
import { lint } from '../../../harness/lint.ts';
import { ATOMICALLY, KAFKA_MODULE } from '../../../harness/linted-project.ts';
import { PROMISIFIED_RDKAFKA } from '../../../harness/programs/librdkafka.ts';
import { projectRulesIn } from '../../../harness/reports.ts';

const SWALLOWED = 'require-application-recoverable-path';

it("a test of a batch's size after a catch does not limit the attempts", () => {
  const loop = (exit: string): string => `${KAFKA_MODULE} ${ATOMICALLY}
    export async function relay(outbox) {
      for (;;) {
        const messages = await outbox.next();
        try { await atomically((tx) => tx.send({ topic: 't', messages })); } catch (error) { console.warn(error); }
        ${exit}
      }
    }`;

  expect(projectRulesIn(loop('if (messages.length < 10) await outbox.wait();'))).toEqual([SWALLOWED]);
});

it('a loop whose bound can be 1 is not taken to run again', () => {
  const text = (bound: string): string => `${KAFKA_MODULE} ${ATOMICALLY}
    export async function route({ isOnce, retry }, record) {
      const attempts = ${bound};
      ${Array.from({ length: 9 }, (_, index) => `const v${index} = record.v${index} ? 'a' : 'b';`).join(' ')}
      for (let attempt = 1; attempt <= attempts; attempt++)
        if (isOnce) try { await atomically((tx) => tx.send(record)); break; } catch (error) { console.warn(error); }
      return [v0, v1, v2, v3, v4, v5, v6, v7, v8];
    }`;

  expect(projectRulesIn(text('isOnce ? 1 : retry.count + 1'))).not.toContain('no-futile-retry');
  expect(projectRulesIn(text('retry.count + 1'))).toContain('no-futile-retry');
});

describe('a counter that is counted down to zero before the commit', () => {
  it('of awaited sends', () => {
    const text = (test: string): string => `${KAFKA_MODULE}
      export async function publish(records) {
        const tx = await producer.transaction();
        let left = records.length;
        for (const record of records) try { await tx.send(record); left--; } catch (error) { console.warn(error); }
        if (${test}) return tx.commit();
        await tx.abort();
        throw new Error('Some records were not sent');
      }`;

    expect(projectRulesIn(text('left === 0'))).not.toContain('no-commit-after-failed-send');
    expect(projectRulesIn(text('records.length > 0'))).toContain('no-commit-after-failed-send');
  });

  it.each([
    'if (--left === 0) finish();',
    'left -= 1; if (left > 0) return; finish();',
    'if (!--left) finish();',
  ])('of delivery callbacks: %s', (count) => {
    const text = `${PROMISIFIED_RDKAFKA}
        export function publish(values, done) {
          const finish = () => producer.commitTransaction(5000, done);
          producer.beginTransaction((error) => {
            if (error) return done(error);
            let left = values.length;
            for (const value of values)
              producer.produce('t', null, value, null, Date.now(), (failure) => {
                if (failure) return process.exit(1);
                ${count}
              });
          });
        }`;

    expect(projectRulesIn(text)).toEqual([]);
  });

  const unawaited = (wait: string): string => `${KAFKA_MODULE}
    export async function publish(records) {
      const tx = await producer.transaction();
      let left = records.length;
      ${wait}
      await tx.commit();
    }`;

  it.each([
    `await new Promise((resolve, reject) => {
      for (const record of records) tx.send(record).then(() => --left === 0 && resolve(), reject);
    }).catch(() => process.exit(1));`,
    `for (const record of records) tx.send(record).then(() => left--, () => process.exit(1));
     while (left > 0) await new Promise((resolve) => setTimeout(resolve, 5));`,
  ])('of promises: %s', (wait) => {
    expect(projectRulesIn(unawaited(wait))).toEqual(['no-parallel-sends']);
    expect(projectRulesIn(unawaited(wait.replace(/--left|left--/, 'left')))).toContain(
      'no-floating-transaction-call',
    );
  });

  it.each(['if (--left === 0) await tx.commit();', 'left--; if (left <= 0) { await tx.commit(); }'])(
    'in the loop of the sends: %s',
    (count) => {
      const text = `${KAFKA_MODULE}
        export async function publish(records) {
          let left = records.length;
          const tx = await producer.transaction();
          for (const record of records) {
            await tx.send(record).catch(() => process.exit(1));
            ${count}
          }
        }`;

      expect(projectRulesIn(text)).toEqual([]);
    },
  );
});

describe('the limit of a retry', () => {
  const messagesFor = (inHandler: string) =>
    lint(
      `export async function start(producer, options) {
      for (;;) {
        try { return await producer.initTransactions(); }
        catch (error) { if (error.name !== 'TimeoutException') throw error; ${inHandler} }
      }
    }`,
      'program.ts',
    ).map(({ rule }) => rule);

  it.each([
    'if (options.isVerbose) console.warn(error);',
    'if (options.delay) await sleep(options.delay);',
    'if (Math.random() < 0.1) console.warn(error);',
  ])('is not %s', (code) => {
    expect(messagesFor(code)).toEqual(['no-futile-retry']);
  });

  it.each([
    'if (options.isStopping) throw error;',
    'if (options.signal && options.signal.aborted) throw error;',
  ])('may be %s', (code) => {
    expect(messagesFor(code)).toEqual([]);
  });
});
