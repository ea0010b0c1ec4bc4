import { describe } from 'vitest';
import { KAFKAJS, itReports } from './variations.js';

describe('a mistake behind arguments that are spread', () => {
  const program = (caller: string): string => `${KAFKAJS}
    ${caller}
    async function wrong(messages, { topic }) {
      const tx = await producer.transaction();
      try {
        await tx.send({ topic, messages });
        await tx.commit();
      } catch (e) {
        await undo(tx);
        throw e;
      }
    }`;

  itReports('no-abort-after-commit', program, [
    ['export const run = (...args) => wrong(...args);'],
    ['export const run = (job) => wrong(...job.args);'],
    ['export const run = (job) => wrong.apply(null, job.args);'],
    ['export function run() { return wrong.apply(this, arguments); }'],
    ['export const run = (job) => wrong.bind(null, job.messages);'],
    ['let config; export const set = (c) => { config = c; }; export const run = (m) => wrong(m, config);'],
    ['export const run = (jobs) => Promise.all(jobs.map(([m, o]) => wrong(m, o)));'],
  ]);
});

describe('a mistake behind a guard on state', () => {
  const program = (declarations: string, members = '', guard = ''): string => `${KAFKAJS}
    ${declarations}
    export class S {
      ${members}
      async run(messages, o) {
        ${guard}
        const tx = await producer.transaction();
        try {
          await tx.send(messages);
          await tx.commit();
        } catch (e) {
          await undo(tx);
          throw e;
        }
      }
    }`;

  itReports('no-abort-after-commit', program, [
    [
      '',
      'async pause() { this.paused = this.wait(); await this.paused; this.paused = null; } async wait() {}',
      'if (this.paused) return;',
    ],
    [
      'let hold = null;',
      'pause(why) { hold = { why }; } resume() { hold = null; }',
      'if (hold !== null) return;',
    ],
    [
      'let closing;',
      'close() { closing = producer.disconnect(); }',
      "if (closing) throw new Error('closed');",
    ],
    [
      '',
      '#closing; close() { return (this.#closing ??= producer.disconnect()); }',
      "if (this.#closing) throw new Error('closed');",
    ],
    [
      '',
      'current = null; async begin() { this.current = await producer.transaction(); }',
      "if (this.current) throw new Error('busy');",
    ],
    [
      "import type { Transaction } from 'kafkajs';",
      'current?: Transaction;',
      "if (this.current) throw new Error('busy');",
    ],
    [
      '',
      '',
      `const rows = [];
      await new Promise((r) => o.on('data', (d) => rows.push(d)).on('end', r));
      if (!rows.length) return;`,
    ],
    ['', '', 'const rows = messages.map((m) => ({ m })); if (rows.length < 10) return;'],
    ['', 'buffer = [];', 'this.buffer.push(o); if (this.buffer.length < 100) return;'],
    ['const buffer = [];', '', 'buffer.push(o); if (buffer.length !== 100) return;'],
    ['', '', 'const rows = [...messages]; if (rows.length < 2) return;'],
    ['', '', 'const rows = []; for (const m of messages) rows.push(m); if (rows.length <= 1) return;'],
    ['', '', "await new Promise((r) => o.once('ready', r));"],
    [
      '',
      '',
      `await Promise.race([o.ready, new Promise((_, no) => setTimeout(() => no(new Error('late')), 100))]);`,
    ],
    [
      '',
      '',
      `await new Promise((ok, no) => {
        const t = setTimeout(() => no(new Error('late')), 100);
        o.once('ready', () => {
          clearTimeout(t);
          ok();
        });
      });`,
    ],
    [
      '',
      '',
      `await new Promise((ok, no) => {
        setTimeout(() => no(new Error('late')), 100);
        producer.connect().then(ok, no);
      });`,
    ],
    ['', '', 'let late = false; setTimeout(() => { late = true; }, 100); await o.ready; if (late) return;'],
    ['const seen = new Set();', '', 'if (seen.has(o.id)) return; seen.add(o.id);'],
    ['', '', "const { mode = 'off' } = o; if (mode === 'off') return;"],
  ]);
});

describe('a mistake behind a guard on a result', () => {
  const program = (declarations: string, guard = ''): string => `${KAFKAJS}
    ${declarations}
    export async function run(o) {
      ${guard}
      const tx = await producer.transaction();
      try {
        await tx.send(o);
        await tx.commit();
      } catch (e) {
        await undo(tx);
        throw e;
      }
    }`;

  itReports('no-abort-after-commit', program, [
    [
      'function check(o) { if (!o.id) return { ok: false }; return { ok: true }; }',
      'if (!check(o).ok) return;',
    ],
    [
      'async function load(o) { if (!o.id) return []; return library.rows(o); }',
      'if ((await load(o)).length === 0) return;',
    ],
    ['function count(o) { if (!o.id) return 0; return 1; }', 'if (count(o) === 0) return;'],
    [
      "function problems(o) { if (!o.id) return ['no id']; return []; }",
      'if (problems(o).length > 0) return;',
    ],
    [
      "function problems(o) { const all = []; if (!o.id) all.push('no id'); return all; }",
      'if (problems(o).length > 0) return;',
    ],
    [
      "function parse(o) { if (!o.id) return ['bad', null]; return [null, o.id]; }",
      'const [problem] = parse(o); if (problem) return;',
    ],
    [
      'function parse(o) { if (!o.id) return { problem: { code: 1 } }; return { id: o.id }; }',
      'if (parse(o).problem) return;',
    ],
    ['function find(o) { if (o.id) return { id: o.id }; return library.cached(o); }', 'if (find(o)) return;'],
    ['', 'const bad = o.rows.filter((r) => !r.id); if (bad.length > 0) return;'],
    ['', "const bad = ['a', 'b'].filter((name) => !o[name]); if (bad.length > 0) return;"],
    ['', 'const bad = [...library.check(o)]; if (bad.length > 0) return;'],
    ['', 'const bad = []; bad.push(...library.check(o)); if (bad.length) return;'],
    ['', 'const bad = []; o.rows.forEach((r) => { if (!r.id) bad.push(r); }); if (bad.length) return;'],
    ['', "const bad = o.rows.map((r) => r.id ? null : 'no id').filter(Boolean); if (bad.length) return;"],
    ['', 'if (o.rows.some((r) => !r.id)) return;'],
    ['', 'if (process.exitCode) return;'],
    ['', 'if (process.send) return;'],
    ['', "if (process.env.DRY || process.platform === 'win32') return;"],
    ['const seen = new Map();', 'if (seen.get(o.id)) return; seen.set(o.id, { at: 1 });'],
    ['const locks = [];', 'if (locks[o.id]) return; locks[o.id] = true;'],
    ['const state = { busy: false };', 'while (state.busy) await sleep(1); state.busy = true;'],
    [
      "const ready = new Promise((ok, no) => { library.on('error', no); library.on('ready', ok); });",
      'await ready;',
    ],
    ['const wait = async () => { if (!(await library.up())) await wait(); };', 'await wait();'],
    ['function* rows(o) { yield* o.rows; }', 'if ([...rows(o)].length === 0) return;'],
    [
      `class Base {
        check() {
          throw new Error('not implemented');
        }
      }
      class Own extends Base {
        check() {}
      }`,
      'new Own().check();',
    ],
    ['', 'const total = o.rows.reduce((sum, r) => sum + r.n, 0); if (total === 0) return;'],
    [
      '',
      `const groups = {};
      for (const r of o.rows) groups[r.id] = r;
      if (Object.keys(groups).length === 0) return;`,
    ],
    ['', "const errors = {}; if (!o.id) errors.id = 'missing'; if (Object.keys(errors).length > 0) return;"],
    ['', "await Promise.race([o.ready, library.timers.sleep(5).then(() => { throw new Error('late'); })]);"],
    [
      "import { setTimeout as delay } from 'node:timers/promises';",
      "await Promise.race([o.ready, delay(5).then(() => { throw new Error('late'); })]);",
    ],
    [
      "import { setTimeout as delay } from 'node:timers/promises';",
      'const late = await Promise.race([o.ready, delay(5, true)]); if (late) return;',
    ],
    ['', 'const info = { dry: false }; if (o.x) info.dry = true; if (info.dry) return;'],
  ]);
});

describe('a mistake behind a method that has to be overridden', () => {
  const program = (method: string): string => `${KAFKAJS}
    export class Job {
      ${method}
      async run(o) {
        const tx = await producer.transaction();
        try {
          await tx.send(this.recordOf(o));
          await tx.commit();
        } catch (e) {
          await undo(tx);
          throw e;
        }
      }
    }`;

  itReports('no-abort-after-commit', program, [
    ["recordOf() { throw new Error('a subclass has to implement this'); }"],
  ]);
});

describe('a retry inside of other work', () => {
  const program = (caller: string, records = ''): string => `${KAFKAJS}
    async function publish(rows) {
      const tx = await producer.transaction();
      try {
        for (let n = 0; ; n++) {
          try {
            await tx.send({ topic: 't', messages: ${records} });
            break;
          } catch (e) {
            if (n > 2) throw e;
          }
        }
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();
    }
    export async function run(o) {
      ${caller}
    }`;

  itReports('no-transactional-send-retry', program, [
    ['while (o.running) await publish(await o.take());', 'rows'],
    ['while (o.running) await publish(await o.take());', 'rows.map((r) => ({ value: r }))'],
    ['await publish(o);', "[{ value: library.hash(rows).digest('hex') }]"],
    ['await publish(o);', '[{ value: rows.reduce((a, b) => a + b, 0) / rows.length }]'],
  ]);
});
