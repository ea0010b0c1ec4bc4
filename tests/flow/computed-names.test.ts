import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, itLeavesAlone, itReports } from './variations.js';

describe('methods that are taken by computed names', () => {
  const program = (helper: string, work: string, behind = ''): string => `${RDKAFKA}
    ${helper};
    export async function run(m) {
      await begin();
      try {
        producer.produce('t', null, m);
        ${work};
      } catch (e) {
        await api.abort().catch(console.warn);
        throw e;
      }
      ${behind};
    }`;
  const method = 'promisify(producer[`${name}Transaction`]).bind(producer)';
  const followed = [
    `const of = (name) => ${method}; const api = { commit: of('commit'), abort: of('abort') }`,
    `const api = Object.fromEntries(['commit', 'abort'].map((name) => [name, ${method}]))`,
  ];

  itLeavesAlone(
    program,
    [...followed, `const api = {}; for (const name of library.names) api[name] = ${method}`].map((helper) => [
      helper,
      ``,
      `await api.commit()`,
    ]),
  );
  itReports(
    'no-abort-after-commit',
    program,
    followed.map((helper) => [helper, `await api.commit()`]),
  );
});

describe('results that are sorted by their status', () => {
  const program = (sorting: string, test: string): string => `${KAFKAJS}
    export async function run(rows) {
      const tx = await producer.transaction();
      const results = await Promise.allSettled(rows.map((row) => tx.send(row)));
      ${sorting};
      if (${test}) {
        await undo(tx);
        throw new Error('not sent');
      }
      await tx.commit();
    }`;
  const counts = `const counts = { fulfilled: 0, rejected: 0 }; for (const r of results) counts[r.status]++`;

  itLeavesAlone(program, [
    [counts, `counts.rejected > 0`],
    [`const [, failed] = _.partition(results, (r) => r.status === 'fulfilled')`, `failed.length > 0`],
  ]);
  itReports('no-commit-after-failed-send', program, [[counts, `rows.length === 0`]]);
});

describe('steps that are taken by their names', () => {
  const program = (test: string): string => `${KAFKAJS}
    export async function run(m) {
      const tx = await producer.transaction();
      const steps = { send: () => tx.send(m), commit: () => tx.commit() };
      for (const name in steps) {
        try {
          await steps[name]();
        } catch (e) {
          if (${test}) await undo(tx);
          throw e;
        }
      }
    }`;

  itLeavesAlone(program, [[`name === 'send'`]]);
  itReports('no-abort-after-commit', program, [[`name !== 'begin'`]]);
});

describe('steps that are taken by their positions', () => {
  itLeavesAlone(
    (isOpen) => `${KAFKAJS}
      export async function run(m) {
        const tx = await producer.transaction();
        const steps = [() => tx.send(m), () => tx.commit()];
        let at = 0;
        try { for (; at < steps.length; at++) await steps[at](); } catch (error) { if (${isOpen}) await undo(tx); throw error; }
      }`,
    [['at < steps.length - 1']],
  );
});
