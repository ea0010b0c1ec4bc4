import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a transaction that is kept, handed on or undone', () => {
  const program = (body = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  ${body}
}
`;

  itLeavesAlone(program, [
    [
      `const tx = await producer.transaction();
      let ok = false;
      try {
        await tx.send(rows);
        ok = true;
      } finally {
        await tx[ok ? 'commit' : 'abort']().catch((error) => {
          if (ok) throw error;
        });
      }`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        await undo(tx);
        throw error;
      }
      await tx[options.ending]();`,
    ],
    [
      `const tx = await producer.transaction();
      const ends = { a: () => tx.commit(), b: () => tx.abort() };
      await ends[options.mode]();`,
    ],
    [
      `const tx = await producer.transaction();
      const ends = { a: () => tx.commit(), b: () => tx.abort() };
      const end = ends[options.mode];
      await end();`,
    ],
    [
      `const tx = await producer.transaction();
      const mode: 'a' | 'b' = options.mode;
      switch (mode) {
        case 'a':
          return tx.commit();
        case 'b':
          return tx.abort();
      }`,
    ],
    [
      `const tx = await producer.transaction();
      switch (options.mode) {
        case 'a':
          return tx.commit();
        case 'b':
          return tx.abort();
        default:
          return library.assertNever(options.mode);
      }`,
    ],
    ['const tx = await producer.transaction(); return { ...tx, id: 1 };'],
    ['const tx = await producer.transaction(); return new Proxy(tx, {});'],
    ['const tx = await producer.transaction(); return Object.create(tx);'],
    ['const tx = await producer.transaction(); return { [options.key]: tx };'],
    ['const tx = await producer.transaction(); return { get tx() { return tx; } };'],
    ["const tx = await producer.transaction(); Object.defineProperty(options, 'tx', { value: tx });"],
    ["const tx = await producer.transaction(); Reflect.set(options, 'tx', tx);"],
    ['const tx = await producer.transaction(); open.set(tx, Date.now());', 'export const open = new Map();'],
    [
      'let tx; tx = await producer.transaction(); return { commit: () => tx.commit(), abort: () => tx.abort() };',
    ],
    [
      `const tx = await producer.transaction();
      function end() {
        return tx.commit();
      }
      return { close: () => end() };`,
    ],
    [
      `const tx = await producer.transaction();
      await using s = new AsyncDisposableStack();
      s.defer(async () => {
        if (tx.isActive()) await undo(tx);
      });
      await tx.send(rows);
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      const undos = [() => undo(tx)];
      try {
        await tx.send(rows);
      } catch (error) {
        while (undos.length) await undos.pop()();
        throw error;
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      const undos = [];
      undos.push(() => undo(tx));
      try {
        await tx.send(rows);
        undos.pop();
        await tx.commit();
      } catch (error) {
        for (const u of undos) await u();
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      const undos = [() => undo(tx)];
      try {
        await tx.send(rows);
        undos.length = 0;
        await tx.commit();
      } catch (error) {
        for (const u of undos) await u();
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      const open = new Set([tx]);
      try {
        await tx.send(rows);
        open.delete(tx);
        await tx.commit();
      } catch (error) {
        for (const t of open) await undo(t);
        throw error;
      }`,
    ],
    [
      `const s = {};
      try {
        s.tx = await producer.transaction();
        await s.tx.send(rows);
        const { tx } = s;
        delete s.tx;
        await tx.commit();
      } catch (error) {
        if (s.tx) await undo(s.tx);
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      let n = 0;
      try {
        await tx.send(rows);
        n++;
        await tx.commit();
      } catch (error) {
        if (n === 0) await undo(tx);
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      let sent;
      try {
        sent = await tx.send(rows);
        await tx.commit();
      } catch (error) {
        if (!sent) await undo(tx);
        throw error;
      }`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        try {
          await tx.abort();
        } catch (a) {
          a.cause = error;
          throw a;
        }
        throw error;
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        try {
          await tx.abort();
        } catch (a) {
          throw new SuppressedError(a, error);
        }
        throw error;
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        await Promise.race([undo(tx), sleep(5)]);
        throw error;
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        await library.ignoreErrors(() => tx.abort());
        throw error;
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        await library.ignoreErrors(tx.abort());
        throw error;
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        await undo(tx);
        library.fail('no');
      }
      await tx.commit();`,
    ],
    [
      `const tx = await producer.transaction();
      try {
        await tx.send(rows);
      } catch (error) {
        library.exitWith(error);
      }
      await tx.commit();`,
    ],
    [
      `let tx;
      let n = 0;
      try {
        for (const r of rows) {
          tx ??= await producer.transaction();
          await tx.send(r);
          if (++n % 100 === 0) {
            const t = tx;
            tx = undefined;
            await t.commit();
          }
        }
      } catch (error) {
        if (tx) await undo(tx);
        throw error;
      }
      await tx?.commit();`,
    ],
  ]);
});

describe('the end of a transaction whose sends have succeeded', () => {
  const program = (end = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options) {
  const tx = await producer.transaction();
  try {
    await tx.send(rows);
  } catch (error) {
    await undo(tx);
    throw error;
  }
  ${end}
}
`;

  itLeavesAlone(program, [
    ['if (options.a > 0) await tx.commit(); else if (options.a <= 0) await tx.abort();'],
    ['const ok = options.a && options.b; if (ok) await tx.commit(); if (!ok) await tx.abort();'],
    ['const ok = options.a || options.b; if (ok) await tx.commit(); if (!ok) await tx.abort();'],
    ['options.dry && (await tx.abort()); options.dry || (await tx.commit());'],
    [
      'if (options.mode === M.Dry) await tx.abort(); if (options.mode !== M.Dry) await tx.commit();',
      'enum M { Dry, Real }',
    ],
    [
      "const m: M = options.m; if (m === 'a') await tx.commit(); else if (m === 'b') await tx.abort();",
      "type M = 'a' | 'b';",
    ],
    ['const t = setTimeout(() => undo(tx), 500); await library.work(); clearTimeout(t); await tx.commit();'],
    [
      `const h = () => undo(tx);
      options.signal.addEventListener('abort', h);
      options.signal.removeEventListener('abort', h);
      await tx.commit();`,
    ],
    ['const { commit } = tx; await commit();'],
    ['await Promise.resolve().then(tx.commit);'],
    ['await library.save().then(tx.commit, async (error) => { await undo(tx); throw error; });'],
    [
      `await Promise.all([library.a(), library.b()]).then(
        () => tx.commit(),
        async (error) => {
          await undo(tx);
          throw error;
        },
      );`,
    ],
    ['await library.save().finally(() => tx.commit());'],
    [
      "await Promise.race([tx.commit(), new Promise((_r, no) => setTimeout(() => no(new Error('late')), 5))]);",
    ],
    [
      `await options.tracer.startActiveSpan('c', async (span) => {
        try {
          await tx.commit();
        } finally {
          span.end();
        }
      });`,
    ],
    ["await options.metrics.time('c', tx.commit());"],
    ["return options.stats.measure('c', () => tx.commit());"],
  ]);

  itReports('require-transaction-end', program, [
    ['if (options.a) await tx.commit(); else if (options.b) await tx.abort();'],
    [
      "const m: M = options.m; switch (m) { case 'a': return tx.commit(); case 'b': return tx.abort(); }",
      "type M = 'a' | 'b' | 'c';",
    ],
  ]);

  itReports('no-abort-after-commit', program, [
    [
      `try {
        await tx.commit();
      } catch (error) {
        if (library.isFenced(error)) console.error('fenced');
        await undo(tx);
        throw error;
      }`,
    ],
    [
      `try {
        await tx.commit();
      } catch (error) {
        console.error(library.codeOf(error) ?? 'none');
        await undo(tx);
        throw error;
      }`,
    ],
    [
      `try {
        await tx.commit();
      } catch (error) {
        const err = library.toError(error);
        options.log.error(err.code || 'none');
        await undo(tx);
        throw err;
      }`,
    ],
    [
      `try {
        await tx.commit();
      } catch (error) {
        options.last = error.message || 'none';
        await undo(tx);
        throw error;
      }`,
    ],
    [
      `try {
        await tx.commit();
      } catch (error) {
        if (library.isFenced(error)) await library.page();
        await undo(tx);
        throw error;
      }`,
    ],
  ]);
});
