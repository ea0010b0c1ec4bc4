import { describe } from 'vitest';
import { KAFKAJS, inTransaction, itLeavesAlone, itReports } from './variations.js';

const SEND = `const send = (row, topic = 't') => tx.send({ topic, messages: [{ value: JSON.stringify(row) }] });`;

describe('what is done with the rows whose sends were rejected', () => {
  const program = (work: string): string => `${KAFKAJS}
    ${inTransaction(
      `${SEND}
      const results = await Promise.allSettled(rows.map((row) => send(row)));
      const failed = rows.filter((_, at) => results[at].status === 'rejected');
      ${work}`,
      'rows',
    )}`;

  itReports('no-transactional-send-retry', program, [
    [`await Promise.all(failed.map((row) => send(row)));`],
    [`for (const row of failed) await send(row);`],
    [`if (failed.length > 0) for (const row of failed) await send(row);`],
    [`for (const [at, { status }] of results.entries()) if (status === 'rejected') await send(rows[at]);`],
    [
      `for (let at = 0; at < results.length; at++) if (results[at].status === 'rejected') await send(rows[at]);`,
    ],
  ]);

  itReports('no-commit-after-failed-send', program, [
    [`for (const row of failed) await send(row, 'dead-letters');`],
    [`for (const row of o.filter((one) => one.isDue)) await send(row);`],
  ]);

  itLeavesAlone(program, [
    [`if (failed.length > 0) throw new AggregateError(results.map(({ reason }) => reason));`],
  ]);
});

describe('rounds of sends that are settled together', () => {
  const program = (next: string): string => `${KAFKAJS}
    ${inTransaction(
      `${SEND}
      let left = rows;
      for (let round = 0; left.length > 0; round++) {
        if (round === 3) throw new Error('not all were sent');
        const results = await Promise.allSettled(left.map((row) => send(row)));
        ${next}
      }`,
      'rows',
    )}`;

  itReports('no-transactional-send-retry', program, [
    [`left = left.filter((_, at) => results[at].status === 'rejected');`],
    [`const failed = left.filter((_, at) => results[at].status !== 'fulfilled'); left = failed;`],
  ]);

  itReports('no-commit-after-failed-send', program, [[`left = await library.nextRows();`]]);
});

describe('the rows that a handler has kept', () => {
  itReports(
    'no-transactional-send-retry',
    (again) => `${KAFKAJS}
      ${inTransaction(`const failed = []; for (const row of m) { try { await tx.send(row); } catch { failed.push(row); } } ${again}`)}`,
    [[`await Promise.all(failed.map((row) => tx.send(row)));`]],
  );
});
