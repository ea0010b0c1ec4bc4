import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

/** A transaction that nobody aborts. */
const WORK = `const tx = await producer.transaction(); await tx.send(m); await tx.commit();`;
const RENEW = `await producer.disconnect(); producer = make();`;

describe('a transaction that ends with its producer', () => {
  const program = (handler: string, beside = ''): string => `${KAFKAJS}
    let stale, stopping, renewal;
    export async function run(m) { ${beside} try { ${WORK} } catch (error) { ${handler} throw error; } }
    export async function stop() { stopping = true; await producer.disconnect(); }`;

  itLeavesAlone(program, [
    [`await (renewal ??= (async () => { ${RENEW} })().finally(() => { renewal = undefined; }));`],
    [`stale = true;`, `if (stale) { ${RENEW} stale = false; }`],
    [`if (!stopping) await stop();`],
  ]);

  itReports('require-transaction-end', program, [[`stale = true;`], [`if (m.isLast) await stop();`]]);
});

describe("a transaction in a database's", () => {
  const program = (end: string): string => `${KAFKAJS}
    export async function run(m, db) {
      try { await db.$transaction(async () => { ${WORK} }); } finally { ${end} }
    }`;

  itLeavesAlone(program, [[`await producer.disconnect();`]]);
  itReports('require-transaction-end', program, [[`await db.$disconnect();`]]);
});

describe('an endless loop that goes on after any error', () => {
  const program = (start: string, handler = ''): string => `${KAFKAJS}
    export async function run(queue) {
      let stale;
      for (;;) {
        ${start}
        try { await write(await queue.take()); } catch (error) { console.error(error); ${handler} }
      }
    }`;

  itLeavesAlone(program, [[RENEW], [`if (stale) { ${RENEW} stale = false; }`, `stale = true;`]]);
  itReports('require-application-recoverable-path', program, [[`if (stale) { ${RENEW} }`]]);
});

describe("a promise's methods that are Bluebird's", () => {
  const program = (handler: string): string => `${KAFKAJS}
    import Bluebird from 'bluebird';
    export async function run(m) {
      const tx = await producer.transaction();
      await Bluebird.resolve(tx.send(m)).${handler};
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    [`tapCatch(() => undo(tx))`],
    [`catch(library.isKafkaError, async (error) => { await undo(tx); throw error; })`],
  ]);
  itReports('require-transaction-end', program, [[`timeout(1000)`]]);
});

describe('attempts at an abort that are counted in the test of their loop', () => {
  itReports(
    'no-abortable-handling-around-abort',
    (test, start) => `${KAFKAJS}
      export async function run(m) {
        const tx = await producer.transaction();
        try { await tx.send(m); } catch (error) {
          let count = ${start};
          while (${test}) { try { await tx.abort(); break; } catch (e) { console.warn(e); } }
          throw error;
        }
        await tx.commit();
      }`,
    [
      [`count++ < 3`, `0`],
      [`++count <= 3`, `0`],
      [`count--`, `3`],
    ],
  );
});

describe('a commit that is made where all sends were counted', () => {
  const program = (count: string): string => `${KAFKAJS}
    export async function run(rows) {
      const tx = await producer.transaction();
      const report = { sent: 0, errors: [] };
      for (const row of rows) { try { ${count} } catch (error) { report.errors.push(error); break; } }
      if (report.sent === rows.length) await tx.commit();
      else await undo(tx);
      return report;
    }`;

  itLeavesAlone(program, [[`await tx.send(row); report.sent++;`]]);
  itReports('no-commit-after-failed-send', program, [[`report.sent++; await tx.send(row);`]]);
});

describe('two producers of one factory that chooses the settings', () => {
  const program = (sender: string): string => `${KAFKAJS}
    const settings = { transactionalId: 'u', idempotent: true, maxInFlightRequests: 1 };
    export class Sink {
      make(isTransactional) { return isTransactional ? kafka.producer(settings) : kafka.producer(); }
      exact = this.make(true);
      plain = this.make(false);
      async run(m) {
        const tx = await this.exact.transaction();
        try { await this.${sender}.send(m); } catch (error) { await undo(tx); throw error; }
        await tx.commit();
      }
    }`;

  itLeavesAlone(program, [[`plain`]]);
  itReports('no-operation-outside-transaction', program, [[`exact`]]);
});
