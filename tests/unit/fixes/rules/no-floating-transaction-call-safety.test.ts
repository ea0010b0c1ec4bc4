import { describe } from 'vitest';
import { CONFLUENT, KAFKAJS } from '../../../harness/fix-preludes.ts';
import { inSupervisedTransaction, itFixesOnly } from '../../../harness/fixes/variations.ts';

describe('waiting for a commit', () => {
  const program = (behind: string): string => `${KAFKAJS}
    export async function run(lock) {
      const tx = await producer.transaction();
      tx.commit();
      ${behind}
    }`;

  itFixesOnly('no-floating-transaction-call', program, {
    suggested: [[`console.info('committed');`]],
    unsafe: [[`lock.release();`]],
  });
});

describe('waiting for a promise that was dropped', () => {
  itFixesOnly('no-floating-transaction-call', (work) => `${KAFKAJS}\n${inSupervisedTransaction(work)}`, {
    suggested: [
      ['tx.send({ topic: "t", messages: [...m] }); console.info(m);'],
      ['[...m].map(async (record) => { await tx.send(await o.enriched(record)); });'],
    ],
    unsafe: [
      // What others have put there meanwhile would be lost.
      ['tx.send({ topic: "t", messages: [...m] }); m.length = 0;'],
      // They wait for what follows.
      ['m.map(async () => { await tx.send(await o.queue.take()); }); o.queue.push(m);'],
      // After a failure it would never be settled.
      ['await new Promise(async (resolve) => { tx.send(m); resolve(); });'],
    ],
  });
});

describe("waiting with Confluent's client", () => {
  const program = (work: string, handler = 'await undo(tx);'): string => `${CONFLUENT}
    let pending = [];
    const reset = () => { pending.length = 0; };
    export async function run(rows) {
      const tx = await producer.transaction();
      try { ${work} } catch (e) { ${handler} throw e; }
      await tx.commit();
    }`;
  const COPIED = "const messages = [...pending]; tx.send({ topic: 't', messages });";

  itFixesOnly('no-floating-transaction-call', program, {
    suggested: [[COPIED], ['await tx.send(rows);', 'tx.abort();']],
    unsafe: [
      [`${COPIED} pending = [];`],
      [`${COPIED} reset();`],
      ['for (const row of rows) tx.send(row); await producer.flush();'],
      ['await tx.send(rows);', 'tx.abort(); if (e.code === ErrorCodes.ERR__FENCED) process.exit(1);'],
    ],
  });
});

describe('waiting for a task that is given to something', () => {
  const program = (task: string): string => `${KAFKAJS}
    import pLimit from 'p-limit';
    const limit = pLimit(1);
    const timed = async (work) => { await work(); };
    ${inSupervisedTransaction(`${task};`)}`;

  itFixesOnly('no-floating-transaction-call', program, {
    suggested: [['timed(() => tx.send(m))']],
    // Its turn may come only when the function has ended.
    unsafe: [['limit(() => tx.send(m))']],
  });
});
