import { describe } from 'vitest';
import { KAFKAJS, inTransaction, itLeavesAlone, itReports } from './variations.js';

describe('a send that is repeated whenever a function out of view rejects', () => {
  const program = (attempt: string): string => `${KAFKAJS}
    ${inTransaction(`for (let i = 0; ; i++) try { await ${attempt}; break; } catch (e) { if (i > 2) throw e; }`)}`;

  itLeavesAlone(program, [
    ['library.handled(tx.send(m))'],
    ['library.pTimeout(tx.send(m), { milliseconds: 5, fallback: () => o.wait() })'],
  ]);
  itReports('no-transactional-send-retry', program, [
    ['library.withTimeout(tx.send(m), 5)'],
    ['library.pTimeout(tx.send(m), { milliseconds: 5 })'],
  ]);
});

describe('a send with a deadline', () => {
  const program = (work: string): string => `${KAFKAJS} ${inTransaction(work)}`;

  itLeavesAlone(program, [
    ['await library.withTimeout(tx.send(m), 5);'],
    ['await Promise.all(m.map((one) => library.withTimeout(tx.send(one), 5)));'],
  ]);
  itReports('no-floating-transaction-call', program, [['library.withTimeout(tx.send(m), 5);']]);
});

describe('the sends of a function that lodash calls for each item', () => {
  const program = (work: string): string => `${KAFKAJS} ${inTransaction(work)}`;

  itLeavesAlone(program, [
    ['const all = []; _.each(m, (one) => { all.push(tx.send(one)); }); await Promise.all(all);'],
  ]);
  itReports('no-floating-transaction-call', program, [
    ['_.forEach(m, async (one) => { await tx.send(one); });'],
  ]);
});
