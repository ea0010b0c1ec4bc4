import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, itLeavesAlone, itReports } from './variations.js';

describe('the bound of an endless loop around init', () => {
  const program = (before = '', handler = '', helpers = ''): string => `${RDKAFKA}
${helpers}
export async function run(options) {
  ${before}
  while (true) {
    try {
      return await init(5000);
    } catch (error) {
      if (!error.isRetriable) throw error;
      ${handler}
      await sleep(10);
    }
  }
}
`;

  itLeavesAlone(program, [
    ['let n = 0;', 'if (!policy.allows(++n)) throw error;'],
    ['let n = 5;', 'if (!n--) throw error;'],
    ['let n = 0;', 'const d = [1, 2][n++]; if (!d) throw error;'],
    ['const errors = [];', 'errors.push(error); if (errors.length > 3) throw new AggregateError(errors);'],
    ['let d = 10;', 'd = Math.min(d * 2, 5000); if (d === 5000) throw error;'],
    ['let d = 10;', 'd <<= 1; if (d > 5000) throw error;'],
    ['const t = Date.now();', 'const spent = Date.now() - t; if (spent > 5000) throw error;'],
    ['const t = library.now();', 'if (library.now() - t > 5000) throw error;'],
    ['const s = AbortSignal.timeout(5000);', 's.throwIfAborted();'],
    ['const s = AbortSignal.timeout(5000);', 'if (s.aborted) throw error;'],
    ['const b = policy.budget();', 'if (!b.take()) throw error;'],
    [
      'const b = new B();',
      'if (!b.take()) throw error;',
      'class B { left = 3; take() { return this.left-- > 0; } }',
    ],
  ]);

  itReports('no-futile-retry', program, [
    ['let n = 0;', 'await sleep(100 * ++n);'],
    ['let n = 0;', 'if (++n % 10 === 0) console.warn(error);'],
    ['let n = 0;', 'n++; await sleep(n > 5 ? 5000 : 100);'],
    ['let n = 0;', 'await sleep(pause(n++));', 'const pause = (n) => (n > 5 ? 5000 : 100);'],
  ]);
});

describe('a loop whose handler gives up in the last turn', () => {
  const program = (head = '', isLast = '', handler = ''): string => `${RDKAFKA}
const sendOffsets = promisify(producer.sendOffsetsToTransaction.bind(producer));
const MAX = 3;
export async function run(offsets, c, options) {
  await begin();
  try {
    ${head} {
      try {
        await sendOffsets(offsets, c, 1);
        break;
      } catch (error) {
        if (!error.isRetriable || ${isLast}) throw error;
        ${handler}
      }
    }
  } catch (error) {
    await abort(1).catch(console.warn);
    throw error;
  }
  await commit(1);
}
`;

  itLeavesAlone(program, [
    ['for (let n = 1; n <= MAX; n++)', 'n === MAX'],
    ['for (let n = 0; n < MAX; n++)', 'n === MAX - 1'],
    ['for (let n = 0; n < options.max; n++)', 'n + 1 >= options.max'],
    ['for (let n = MAX; n > 0; n--)', 'n === 1'],
    ['let n = 0; while (n < MAX)', '++n >= MAX'],
    ['let n = 3; while (n-- > 0)', 'n === 0'],
    ['for (const n of [1, 2, 3])', 'n === 3'],
  ]);

  itReports('no-commit-after-failed-send', program, [
    ['for (let n = 0; n < MAX; n++)', 'false'],
    ['for (let n = 0; n < MAX; n++)', 'n === MAX'],
  ]);
});

describe('work that goes on after a failure', () => {
  const program = (method = '', helpers = ''): string => `${KAFKAJS}
${helpers}
export class S extends library.Base {
  p = make();
  ${method}
}
`;

  itLeavesAlone(program, [
    [
      `async run(r) {
        this.tx = await this.p.transaction();
        try {
          await this.tx.send(r);
        } catch (error) {
          await this.rollback();
          throw error;
        }
        await this.tx.commit();
      }`,
    ],
    [
      `async run(rows) {
        for (const r of rows) {
          try {
            await write(r);
          } catch (error) {
            this.emit('error', error);
            await this.reconnect();
          }
        }
      }`,
    ],
    [
      `async run(rows) {
        for (let n = 0; n < 3; n++) {
          try {
            return await this.p.transaction();
          } catch (error) {
            await library.heal(this.p, error);
          }
        }
        throw new Error('x');
      }`,
    ],
    [
      `async run(rows) {
        for (let n = 0; n < 3; n++) {
          const p: import('kafkajs').Producer = await library.connect();
          try {
            return await p.transaction();
          } catch (error) {
            if (n === 2) throw error;
          }
        }
      }`,
    ],
    [
      `async run(mk: () => import('kafkajs').Producer) {
        for (let n = 0; n < 3; n++) {
          const p = mk();
          try {
            return await p.transaction();
          } catch (error) {
            if (n === 2) throw error;
          }
        }
      }`,
    ],
    [
      `async run(rows) {
        for (const r of rows) {
          if (this.dead) break;
          try {
            await write(r);
          } catch (error) {
            this.dead = true;
            this.emit('error', error);
          }
        }
      }`,
    ],
    [
      `async run(rows) {
        while (this.running) {
          try {
            await write(await rows.next());
          } catch (error) {
            this.emit('error', error);
            this.stop();
          }
        }
      }`,
    ],
    [
      `async run(rows, c) {
        while (!c.signal.aborted) {
          try {
            await write(await rows.next());
          } catch (error) {
            c.abort(error);
          }
        }
      }`,
    ],
    [
      `async run(rows, s) {
        while (s.running) {
          try {
            await write(await rows.next());
          } catch (error) {
            s.running = false;
            s.error = error;
          }
        }
      }`,
    ],
    [
      `async run(rows) {
        let bad;
        for (const r of rows) {
          if (bad) break;
          try {
            await write(r);
          } catch (error) {
            bad = library.wrap(error);
          }
        }
        if (bad) throw bad;
      }`,
    ],
    [
      `async run(rows) {
        let bad;
        for (const r of rows) {
          if (bad) break;
          try {
            await write(r);
          } catch (error) {
            bad = error.message;
          }
        }
        if (bad) throw new Error(bad);
      }`,
    ],
    [
      `async run(r) {
        try {
          await write(r);
        } catch (error) {
          if (this.listenerCount('error')) this.emit('error', error);
          else throw error;
        }
      }`,
    ],
    ['async run(r) { try { await write(r); } catch (error) { this.failure ??= error; } }'],
    ['async run(r) { try { await write(r); } catch (error) { if (!this.failure) this.failure = error; } }'],
    ['async run(r) { try { await write(r); } catch (error) { if (this.p) await this.p.disconnect(); } }'],
    [
      `async run(r) {
        try {
          await write(r);
        } catch (error) {
          if (!this.stopping) {
            this.stopping = true;
            await producer.disconnect();
          }
        }
      }`,
    ],
    ['async *run(rows) { try { await write(rows); } catch (error) { yield { ok: false, error }; } }'],
    [
      'async run(r) { return retry(() => write(r), 1); }',
      `async function retry(fn, times) {
        for (let n = 1; ; n++) {
          try {
            return await fn();
          } catch (error) {
            if (n >= times) throw error;
          }
        }
      }`,
    ],
    [
      `async run(r) {
        for (let n = 1; n <= 3; n++) {
          try {
            await this.p.connect();
            return await this.p.transaction();
          } catch (error) {
            await this.p.disconnect();
            this.p = make();
            if (n === 3) throw error;
          }
        }
      }`,
    ],
    [
      `async run(r) {
        let tx;
        for (let n = 1; n <= 3; n++) {
          try {
            tx = await this.p.transaction();
            break;
          } catch (error) {
            if (!(error instanceof KafkaJSNumberOfRetriesExceeded) || n === 3) throw error;
          }
        }
        await tx.commit();
      }`,
    ],
  ]);
});

describe('a bound that is neither a counter nor the clock', () => {
  const program = (code: string): string =>
    `${RDKAFKA}\nimport { setTimeout as pause } from 'node:timers/promises';\n${code}`;
  const untilExpired = (setter: string): string => `export async function start() {
    let isOver = false;
    ${setter}
    for (;;) try { return await init(); } catch (e) { if (!e.isRetriable || isOver) throw e; }
  }`;
  const bySignal = (before: string, signal: string): string => `export async function start() {
    ${before}
    for (;;) try { return await init(); } catch (e) { if (!e.isRetriable) throw e; await pause(100, null, { signal: ${signal} }); }
  }`;
  const byDelays = (next: string): string => `export function start(done, [delay, ...rest] = [100, 500]) {
    producer.initTransactions(1000, (e) => (e?.isRetriable && delay ? setTimeout(start, delay, done, ${next}) : done(e)));
  }`;

  itLeavesAlone(program, [
    [untilExpired('setTimeout(() => { isOver = true; }, 30_000);')],
    [bySignal('const deadline = AbortSignal.timeout(30_000);', 'deadline')],
    [byDelays('rest')],
  ]);
  itReports('no-futile-retry', program, [
    [untilExpired('')],
    [untilExpired('setTimeout(() => { isOver = false; }, 30_000);')],
    // Each pause has a deadline of its own.
    [bySignal('', 'AbortSignal.timeout(30_000)')],
    [byDelays('[100]')],
  ]);
});
