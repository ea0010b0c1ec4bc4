import { describe } from 'vitest';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../harness/twins.js';

const PRELUDE = `${KAFKAJS}
const producer = make();
await producer.connect();`;

describe('what does not keep transactions apart', () => {
  const ticking = (before: string): string => `${PRELUDE}
    let count = 0;
    const totals = { ticks: 0 };
    setInterval(async () => {
      ${before}
      const messages = [{ value: String(count) }];
      try { ${HERE} ${transaction()} } catch { process.exit(1); }
    }, 100);`;
  const WAIT = 'await store.wait();';
  const mapped = (before: string, inside: string, after: string): string => `${PRELUDE}
    export async function copyAll(batches, store) {
      await Promise.all(batches.map(async (messages) => {
        ${before}
        try { ${HERE} ${transaction(`${inside} await tx.send({ topic: 't', messages });`)} } catch { process.exit(1); }
        ${after}
      }));
    }`;

  itTellsApart('no-concurrent-transactions', [
    twins('a counter', ticking, 'count++;', 'if (++count > 1) return;'),
    twins(
      'a counter in a field',
      ticking,
      'totals.ticks += 1;',
      'while (totals.ticks > 0) await null; totals.ticks += 1;',
    ),
    twins(
      'a sequence number',
      ticking,
      'const number = ++count; console.info(number);',
      'const number = ++count; if (number > 1) return;',
    ),
    ['a wait in the transaction', mapped('', WAIT, ''), mapped(WAIT, WAIT, '')],
    ['a wait after the commit', mapped('', '', WAIT), mapped(WAIT, '', WAIT)],
  ]);
});

describe('the promise of a begin that is used as the transaction', () => {
  const using = (begin: string): string => `${PRELUDE}
    const open = async () => producer.transaction();
    export async function write(record) {
      const tx = ${begin}; ${HERE}
      try { await tx.send(record); await tx.commit(); } catch { process.exit(1); }
    }`;

  itTellsApart('no-floating-transaction-call', [
    twins('a direct call', using, 'producer.transaction()', 'await producer.transaction()'),
    twins('a helper', using, 'open()', 'await open()'),
  ]);
});
