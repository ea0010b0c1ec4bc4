import { describe, expect, it } from 'vitest';
import { lint } from '../lint.js';
import { KAFKAJS, inTransaction, itLeavesAlone, itReports } from './variations.js';

describe('sends of one transaction', () => {
  const program = (sends = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows) {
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
    ['await Promise.all([tx.send(rows.head)].concat(rows.map((r) => tx.send(r))));'],
    ['await Promise.all(rows.map((g) => g.map((r) => tx.send(r))).flat());'],
    [
      `const p = new Array(rows.length);
      for (let i = 0; i < rows.length; i++) p[i] = tx.send(rows[i]);
      await Promise.all(p);`,
    ],
    ['const p = []; for (const g of rows) p.push(...g.map((r) => tx.send(r))); await Promise.all(p);'],
    [
      `const p = [];
      for (const r of rows) {
        p.push(tx.send(r));
        if (p.length > 9) {
          await Promise.all(p);
          p.length = 0;
        }
      }
      await Promise.all(p);`,
    ],
    [
      `const p = [];
      for (const r of rows) {
        p.push(tx.send(r));
        if (p.length > 9) await Promise.all(p.splice(0));
      }
      await Promise.all(p);`,
    ],
    ['const p = rows.map((r) => tx.send(r)); for (let i = 0; i < p.length; i++) await p[i];'],
    ['const p = rows.map((r) => tx.send(r)); while (p.length) await p.shift();'],
    [
      `const p = new Set();
      for (const r of rows) {
        const s = tx.send(r).then(() => p.delete(s));
        p.add(s);
      }
      await Promise.all(p);`,
    ],
    ['await Promise.all([rows.a && tx.send(rows.a), rows.b && tx.send(rows.b)].filter(Boolean));'],
    ['await Array.fromAsync(rows, (r) => tx.send(r));'],
    ['await Promise.all([...rows.map((r) => tx.send(r)), ...rows.more.map((r) => tx.send(r))]);'],
    [
      'const p = []; for (const r of rows) queue(p, tx, r); await Promise.all(p);',
      'function queue(all, tx, r) { all.push(tx.send(r)); }',
    ],
  ]);

  itReports('no-floating-transaction-call', program, [
    ['await Promise.all(rows.map((g) => g.map((r) => tx.send(r))));'],
    ['await rows.map((r) => tx.send(r));'],
    ['await Promise.all(rows.map((r) => { tx.send(r); }));'],
  ]);

  itReports('no-commit-after-failed-send', program, [
    ['while (rows.length) { await tx.send(rows[0]).catch(console.warn); rows.shift(); }'],
  ]);

  itReports('no-transactional-send-retry', program, [
    ['while (rows.length) { try { await tx.send(rows[0]); rows.shift(); } catch { await sleep(1); } }'],
    ['for (let i = 0; i < rows.length; i++) { try { await tx.send(rows[i]); } catch { i--; } }'],
    ['let i = 0; while (i < rows.length) { try { await tx.send(rows[i]); i++; } catch { await sleep(1); } }'],
    [
      `for (let n = 0; n < 3; n++) {
        try {
          await tx.send({ topic: 't', messages: rows, timeout: 1000 * (n + 1) });
          break;
        } catch (error) {
          if (n === 2) throw error;
        }
      }`,
    ],
    [
      `for (let n = 0; n < 3; n++) {
        try {
          await tx.send({ topic: 't', messages: [{ value: rows.v, headers: { attempt: String(n) } }] });
          break;
        } catch (error) {
          if (n === 2) throw error;
        }
      }`,
    ],
    [
      `try {
        await tx.send({ topic: 't', messages: rows });
      } catch {
        await tx.send({ topic: 't', messages: rows, timeout: 60000 });
      }`,
    ],
    [
      `try {
        await tx.send({ topic: 't', messages: rows });
      } catch {
        await tx.send({ messages: rows, topic: 't' });
      }`,
    ],
    ['try { await tx.send(rows); } catch { await tx.send({ ...rows, timeout: 60000 }); }'],
  ]);
});

describe('transactions one after the other', () => {
  const program = (body = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  ${body}
}
`;

  itLeavesAlone(program, [
    [
      `while (rows.length > 0) {
        await write(rows.slice(0, 50).map((row) => ({ value: row })));
        rows.splice(0, 50);
        try {
          await library.beat();
        } catch (error) {
          console.warn(error);
        }
      }`,
    ],
    [
      `const tx = await producer.transaction();
      return new library.Writable({
        write(r, _e, cb) {
          tx.send(r).then(() => cb(), cb);
        },
        final(cb) {
          tx.commit().then(() => cb(), cb);
        },
      });`,
    ],
    [
      `while (options.running) {
        await write(await library.fetch(options.query));
        await library.beat().catch(console.warn);
      }`,
    ],
    [
      `while (options.running) {
        const batch = await library.fetch({ limit: 100 });
        await write(batch);
        try {
          await library.beat();
        } catch (error) {
          console.warn(error);
        }
      }`,
    ],
    [
      `while (options.running) {
        const batch = await library.getBatch();
        await write(batch);
        try {
          await library.beat();
        } catch (error) {
          console.warn(error);
        }
      }`,
    ],
    [
      `while (rows.length) {
        await write(rows.splice(0, options.size));
        try {
          await library.beat();
        } catch (error) {
          console.warn(error);
        }
      }`,
    ],
    [
      `while (options.at < rows.length) {
        await write(rows[options.at++]);
        try {
          await library.beat();
        } catch (error) {
          console.warn(error);
        }
      }`,
    ],
    [
      `let i = 0;
      while (i < rows.length) {
        await write(rows[i++]);
        try {
          await library.beat();
        } catch (error) {
          console.warn(error);
        }
      }`,
    ],
    [
      "for (const k of ['a', 'b']) { await write([{ value: `${k}-x` }]); try { await library.beat(); } catch (error) { console.warn(error); } }",
    ],
    [
      'await write([{ value: `started ${options.id}` }]); try { await library.work(); } catch (error) { await write([{ value: `failed ${options.id}` }]); throw error; }',
    ],
    [
      `const a = [...rows.a],
        b = [...rows.b];
      await write(a.slice(0, 5));
      try {
        await library.work();
      } catch (error) {
        console.warn(error);
      }
      await write(a.slice(5));`,
    ],
    [
      `await write([{ ...rows.a }]);
      try {
        await library.work();
      } catch (error) {
        await write([{ ...rows.b }]);
        throw error;
      }`,
    ],
    [
      `await write(rows.map((r) => ({ value: r.do })));
      try {
        await library.work();
      } catch (error) {
        await write(rows.map((r) => ({ value: r.undo })));
        throw error;
      }`,
    ],
    [
      `const as = (t) => rows.map((r) => ({ value: t + r }));
      await write(as('do'));
      try {
        await library.work();
      } catch (error) {
        await write(as('undo'));
        throw error;
      }`,
    ],
  ]);
});

describe('a position that is worked out in steps', () => {
  const program = (position = '', before = '', helpers = ''): string => `${KAFKAJS}
${helpers}
const consumer = kafka.consumer({ groupId: 'g' });
consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, partition, message }) => {
    ${before}
    const tx = await producer.transaction();
    try {
      await tx.send({ topic, messages: [{ value: message.value }] });
      await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions: [${position}] }] });
    } catch (error) {
      await undo(tx);
      throw error;
    }
    await tx.commit();
  },
});
`;

  itLeavesAlone(program, [
    ['{ partition, offset: String(n) }', 'let n = Number(message.offset); n++;'],
    ['p', 'const p = { partition, offset: message.offset }; p.offset = String(+p.offset + 1);'],
    [
      'p',
      'const p = { partition, offset: message.offset }; bump(p);',
      'function bump(p) { p.offset = String(+p.offset + 1); }',
    ],
    [
      '...ps',
      'const ps = [{ partition, offset: message.offset }]; for (const p of ps) p.offset = String(+p.offset + 1);',
    ],
    [
      '...ps',
      `const ps = [{ partition, offset: message.offset }];
      ps.forEach((p) => {
        p.offset = String(+p.offset + 1);
      });`,
    ],
    ['{ partition, offset: message.offset }', 'message.offset = String(+message.offset + 1);'],
  ]);

  itReports('require-next-offset', program, [
    ['{ partition, offset: String(+message.offset) }'],
    ["{ partition, offset: message.offset ?? '0' }"],
    ['{ partition, offset: String(Number(message.offset + 1)) }'],
  ]);
});

describe('a record that a handler changes before it sends it again', () => {
  const program = (made: string, change: string): string => `${KAFKAJS}
    ${inTransaction(`const record = ${made}; await tx.send(record).catch(() => { ${change}; return tx.send(record); });`)}`;
  const records = [`m`, `{ topic: 't', messages: m }`];

  for (const made of records)
    it(`is another one with another topic: ${made}`, () => {
      const rules = lint(program(made, `record.topic = 'dead'`), 'program.ts').map(({ rule }) => rule);

      expect(rules).toContain('no-commit-after-failed-send');
      expect(rules).not.toContain('no-transactional-send-retry');
    });

  itReports(
    'no-transactional-send-retry',
    program,
    records.map((made) => [made, `record.timeout = 60_000`]),
  );
});

describe('records of a loop that is begun again with a new producer', () => {
  const program = (loop: string): string => `${KAFKAJS}
    export async function run(source) {
      for (;;) {
        try {
          ${loop} (const batch of source) await write(batch);
          return;
        } catch (e) {
          await producer.disconnect();
          producer = make();
        }
      }
    }`;

  itLeavesAlone(program, [[`for await`]]);
  itReports('no-replay-after-commit', program, [[`for`]]);
});
