import { describe } from 'vitest';
import { PLATFORMATIC, itLeavesAlone, itReports } from './variations.js';

describe('a transaction that a callback gets', () => {
  const program = (callback: string): string => `${PLATFORMATIC}
    export function run(m, done) { producer.beginTransaction({}, ${callback}); }
    export const end = () => producer.transaction.commit();`;
  const then = (work: string): string[] => [`(error, tx) => { if (error) return done(error); ${work} }`];

  itLeavesAlone(program, [
    ['done'],
    ['(error) => done(error)'],
    then('done(null, tx);'),
    then('tx.send(m, (e) => (e ? tx.abort(() => done(e)) : tx.commit(done)));'),
    then('library.work(tx, (e) => (e ? tx.abort(() => done(e)) : tx.commit(done)));'),
    then('setTimeout(() => tx.commit(done), 100);'),
  ]);
  itReports('require-transaction-end', program, [
    then('tx.send(m, (e) => (e ? done(e) : tx.commit(done)));'),
  ]);
});

describe("a record that a stream's listener gets", () => {
  const program = (stream: string, committed: string): string => `${PLATFORMATIC}
    import { Consumer } from '@platformatic/kafka';
    const messages = await new Consumer({ groupId: 'g' }).consume({ topics: ['a'], autocommit: false });
    ${stream}.on('data', async (message) => {
      try {
        const tx = await producer.beginTransaction();
        try { await ${committed}; } catch (error) { await undo(tx); throw error; }
        await tx.commit();
      } catch (error) { messages.destroy(error); }
    });`;

  itLeavesAlone(program, [
    ['messages', 'tx.addOffset(message)'],
    ['library.changes', 'message.commit()'],
  ]);
  itReports('no-operation-outside-transaction', program, [['messages', 'message.commit()']]);
});
