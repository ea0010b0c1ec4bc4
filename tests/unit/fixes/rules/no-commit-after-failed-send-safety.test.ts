import { describe } from 'vitest';
import { CONFLUENT, KAFKAJS } from '../../../harness/fix-preludes.ts';
import { inSupervisedTransaction, itFixesOnly } from '../../../harness/fixes/variations.ts';

describe('passing on the error of a send', () => {
  const program = (work: string): string => `${KAFKAJS}
    ${inSupervisedTransaction(work)}`;

  itFixesOnly('no-commit-after-failed-send', program, {
    // No fix replaces `allSettled`.
    unsupported: [[`await Promise.allSettled([tx.send(m), tx.send(o)]);`]],
    suggested: [[`try { await tx.send(m); } catch (e) { console.warn(e); }`]],
    unsafe: [
      [
        `for (const r of m) {
        try {
          const v = JSON.parse(r);
          await tx.send(v);
        } catch (e) {
          console.warn('skipping bad record', e);
        }
      }`,
      ],
      [`await Promise.allSettled([tx.send(m), o.warmCache()]);`],
      [`try { await tx.send(m); await o.bestEffort(); } catch (e) { console.warn(e); }`],
      [`await tx.send(m).catch(() => void o.mark());`],
    ],
  });

  itFixesOnly('no-floating-transaction-call', program, {
    suggested: [[`[...m].map((r) => tx.send(r));`]],
    unsafe: [[`[...m]?.map(async (r) => tx.send(r));`]],
  });
});

describe('passing on the error of a send beside other work', () => {
  const STARTED = 'const jobs = [tx.send(m)]; jobs.push(tx.send(o)); await Promise.allSettled(jobs);';

  itFixesOnly('no-commit-after-failed-send', (work) => `${KAFKAJS}\n${inSupervisedTransaction(work)}`, {
    // No fix replaces `allSettled`.
    unsupported: [['await Promise.allSettled([tx.send(m), tx.send(o)]);']],
    unsafe: [[STARTED]],
  });

  itFixesOnly('no-commit-after-failed-send', (work) => `${CONFLUENT}\n${inSupervisedTransaction(work)}`, {
    // No fix replaces `allSettled`.
    unsupported: [[STARTED]],
    unsafe: [
      ['const jobs = [tx.send(m)]; jobs.push(o.cache.warm()); await Promise.allSettled(jobs);'],
      ['const jobs = [tx.send(m), o.cache.warm()]; await Promise.allSettled(jobs);'],
      [
        'const release = await o.lock(); try { await tx.send(m); } catch (e) { console.error(e); } release();',
      ],
      ['const release = await o.lock(); await tx.send(m).catch(() => {}); release();'],
    ],
  });
});
