import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, itLeavesAlone, itReports } from './variations.js';

describe('a transaction that some turns of a loop begin and others commit', () => {
  const program = (loop: string): string => `${KAFKAJS}
    export async function run(rows) {
      let tx;
      const send = (row) => tx.send(row).catch(async (error) => { await undo(tx); throw error; });
      ${loop}
    }`;

  itLeavesAlone(program, [
    [
      `for (let at = 0; at < rows.length; at++) {
        if (at % 10 === 0) tx = await producer.transaction();
        await send(rows[at]);
        if (at % 10 === 9 || at === rows.length - 1) await tx.commit();
      }`,
    ],
    [
      `for await (const row of rows) {
        if (row.tag === 'begin') tx = await producer.transaction();
        else if (row.tag === 'commit') await tx.commit();
        else if (row.tag === 'rollback') await tx.abort();
        else await send(row);
      }`,
    ],
  ]);

  itReports('require-transaction-end', program, [
    [
      `for (const row of rows) {
        tx = await producer.transaction();
        await send(row);
        if (row.isLast) await tx.commit();
      }`,
    ],
    [
      `for (const row of rows) {
        if (row.isFirst) {
          if (tx) await tx.commit();
          tx = await producer.transaction();
        }
        await send(row);
      }`,
    ],
  ]);

  itReports('no-commit-after-failed-send', program, [
    [
      `for (const row of rows) {
        if (row.tag === 'begin') tx = await producer.transaction();
        else if (row.tag === 'commit') await tx.commit();
        else await tx.send(row).catch(console.warn);
      }`,
    ],
  ]);
});

describe('the cases of a switch that begin and end a transaction', () => {
  itLeavesAlone(
    (head) => `${RDKAFKA}
      export async function run(changes) {
        for await (${head} of changes) {
          switch (tag) {
            case 'begin': await begin(); break;
            case 'commit': await commit(); break;
            case 'rollback': await abort(); break;
            default: producer.produce('t', null, row);
          }
        }
      }`,
    [[`const { tag, row }`], [`const [tag, row]`]],
  );
});
