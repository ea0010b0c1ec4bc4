import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('what is sent while a transaction is open', () => {
  const program = (sends = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  const tx = await producer.transaction();
  try {
    ${sends}
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}
`;

  itLeavesAlone(program, [
    ['await (options.plain ? options.producer : tx).send(rows);'],
    ['await (tx ?? producer).send(rows);'],
    ['await put(rows, { tx });', 'const put = (r, { tx = producer } = {}) => tx.send(r);'],
    ['await put(rows, { ...options, tx });', 'const put = (r, c) => (c.tx || producer).send(r);'],
    [
      'await library.als.run(tx, () => put(rows));',
      'const put = (r) => (library.als.getStore() ?? producer).send(r);',
    ],
    ['await tx.send(rows); await audit.send(rows);', 'const audit = make();'],
    ['await tx.send(rows); options.afterCommit(() => producer.send(rows));'],
    [
      `let sent = false;
      for (let n = 0; n < 3 && !sent; n++) {
        const r = await library.load().catch(() => null);
        if (!r) continue;
        await tx.send(r);
        sent = true;
      }`,
    ],
    ['await new Promise((ok, no) => { tx.send(rows).then(ok).catch(no); });'],
    [
      `await new Promise((ok, no) => {
        const t = setTimeout(no, 5);
        tx.send(rows)
          .then(ok, no)
          .finally(() => clearTimeout(t));
      });`,
    ],
    ['const p = tx.send(rows); await library.save(); await p;'],
    ['await Promise.all(rows.map(tx.send));'],
    ['for (const r of rows) options.queue.add(() => tx.send(r)); await options.queue.onIdle();'],
  ]);

  itReports('no-floating-transaction-call', program, [
    ['rows.length && tx.send(rows);'],
    ['console.log(tx.send(rows));'],
    ['await Promise.all[tx.send(rows)];'],
  ]);

  itReports('no-commit-after-failed-send', program, [['await tx.send(rows).catch(_.noop);']]);

  itReports('no-operation-outside-transaction', program, [
    ['await tx.send(rows); await producer.send(rows);', 'const audit = make();'],
  ]);
});
