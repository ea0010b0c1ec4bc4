import { describe, expect, it } from 'vitest';
import {
  CONFLUENT,
  CONSUMER,
  KAFKAJS,
  PLATFORMATIC,
  RDKAFKA,
  supervised,
  WRITE,
  type Template,
  inTransaction as inExportedTransaction,
} from '../../../harness/fix-preludes.js';
import { messagesOf } from '../../../harness/lint.js';
import { afterFirstOffer } from '../../../harness/offered.js';

const inTransaction = (work: string, parameter?: string): string =>
  supervised(inExportedTransaction(work, parameter));

/**
 * Tests that a rule reports all variations of a program, and that `--fix` changes the safe ones and no
 * others. The suggested ones get one suggestion. The unsafe ones get at most a suggestion. The unsupported
 * ones get none, although one would be safe.
 */
function itFixesOnly(
  rule: string,
  program: Template,
  variations: Partial<Record<'safe' | 'suggested' | 'unsafe' | 'unsupported', readonly string[][]>>,
  filename = 'program.ts',
): void {
  for (const [kind, all] of Object.entries(variations)) {
    for (const parts of all) {
      it(`is ${kind}: ${parts.join(' ').replaceAll(/\s+/g, ' ')}`, () => {
        const reports = messagesOf(program(...parts), filename).filter(({ ruleId }) =>
          ruleId?.endsWith(`/${rule}`),
        );

        expect(reports).not.toEqual([]);
        expect(reports.some(({ fix }) => fix)).toBe(kind === 'safe');
        if (kind === 'suggested') expect(reports[0]?.suggestions).toHaveLength(1);
        if (kind === 'unsupported') expect(reports[0]?.suggestions).toBeUndefined();
      });
    }
  }
}

/** Tests that the abort gets a suggestion which leaves the commit in its `try`. */
function itKeepsCommit(program: Template, variations: readonly string[][]): void {
  it.for(variations)('keeps the commit in its try: %s', (parts) => {
    const report = messagesOf(program(...parts), 'program.ts').find(({ ruleId }) =>
      ruleId?.endsWith('/no-abort-after-commit'),
    );

    expect(report?.suggestions?.[0]?.fix.text).toMatch(
      /canAbort = false;[^]*tx\.commit\(\)[^]*catch[^]*if \(canAbort\) (?:\{\s+)?await undo\(tx\)/,
    );
  });
}

describe('moving a commit after its try', () => {
  const program = (end: string, handler = ''): string => `${KAFKAJS}
    export const start = (m, o) => run(m, o).catch(console.error);
    async function run(m, o) {
      const tx = await producer.transaction();
      try {
        await tx.send(m);
        ${end}
      } catch (e) {
        ${handler}
        await undo(tx);
        throw e;
      }
    }`;

  itFixesOnly('no-abort-after-commit', program, {
    suggested: [
      [`await tx.commit(); await o.notify();`, `console.error(o.names.get(m), e);`],
      [`if (o.valid) await tx.commit(); else await tx.abort();`],
    ],
    unsafe: [
      [`await Promise.all([o.save(), tx.commit()]);`],
      [`return { order: JSON.parse(o.text), done: await tx.commit() };`],
    ],
  });

  itKeepsCommit(program, [
    [`if (await o.verify()) await tx.commit(); else await tx.abort();`],
    [`if (o.a) return await tx.commit(); await o.more(); await tx.abort();`],
    [`await tx.commit();`, `if (!e.retriable) process.exit(1);`],
    [`await tx.commit();`, `await o.http.get('/alert');`],
    [`await tx.commit();`, `Object.assign(o, { failed: true });`],
    [`await tx.commit();`, `o.rows.map(o.release);`],
    [`await tx.commit();`, `o.span.end();`],
    [`await tx.commit();`, `o.gauge.dec();`],
  ]);
});

describe('sending once', () => {
  const program = (work: string, helper = ''): string => `${KAFKAJS}
    import pRetry from 'p-retry';
    import { handleAll, retry, timeout, wrap } from 'cockatiel';
    ${helper}
    ${inTransaction(work)}`;

  itFixesOnly('no-transactional-send-retry', program, {
    suggested: [
      [`await tx.send(m).catch(async (e) => { await tx.send(o.audit); return tx.send(m); });`],
      [`await pRetry(() => tx.send(m), { onFailedAttempt: (e) => console.warn(e) });`],

      [
        `await again(() => tx.send(m));`,
        `async function again(f) {
        for (let i = 0; ; i++) {
          try {
            return await f();
          } catch (e) {
            if (i > 2) throw e;
          }
        }
      }`,
      ],
      [
        `for (let i = 0; i < 3; i++) {
        try {
          await tx.send(m);
          break;
        } catch (e) {
          if (i === 2) throw new library.PublishError(e);
        }
      }`,
      ],
      [
        `let done = false;
      while (!done) {
        try {
          await tx.send(m);
          done = true;
        } catch (e) {
          await sleep(1);
        }
      }`,
      ],
    ],
    unsafe: [
      [
        `for (let i = o.begin(); ; i++) {
        try {
          await tx.send(m);
          break;
        } catch (e) {
          if (i > 2) throw e;
        }
      }`,
      ],
      [
        `await pRetry(async () => {
        try {
          await tx.send(m);
        } catch (e) {
          await o.park(m);
          throw e;
        }
      });`,
      ],
      [`await pRetry(() => tx.send(m), { signal: o.signal });`],
      [`await pRetry(() => tx.send(m), { onFailedAttempt: () => o.release(m) });`],
      [`await wrap(retry(handleAll, { maxAttempts: 3 }), timeout(5)).execute(() => tx.send(m));`],
      [
        `await again(() => tx.send(m));`,
        `async function again(f) {
        await library.limiter.acquire();
        for (let i = 0; ; i++) {
          try {
            return await f();
          } catch (e) {
            if (i > 2) throw e;
          }
        }
      }`,
      ],
      [
        `const { value } = await again(() => tx.send(m)); o.use(value);`,
        `async function again(f) {
        for (let i = 0; ; i++) {
          try {
            return { value: await f(), i };
          } catch (e) {
            if (i > 2) throw e;
          }
        }
      }`,
      ],
      [
        `await again(() => tx.send(m));`,
        `let isHealthy = true;
        async function again(f) {
          for (let i = 0; ; i++) try { return await f(); } catch (e) { isHealthy = false; if (i > 2) throw e; }
        }`,
      ],
      [
        `o.use(await again(() => tx.send(m)));`,
        `async function again(f) {
          for (let i = 0; ; i++) try { const sent = await f(); return sent.length; } catch (e) { if (i > 2) throw e; }
        }`,
      ],
      [
        `await again(() => tx.send(m));`,
        `const both = wrap(retry(handleAll, { maxAttempts: 3 }), timeout(5));
        const again = (f) => both.execute(f);`,
      ],

      [
        `for (let i = 0; i < 3; i++) {
        try {
          await o.flaky();
          await tx.send(m);
          break;
        } catch (e) {
          if (i === 2) throw e;
        }
      }`,
      ],
      [
        `for (const r of m) {
        for (;;) {
          try {
            await tx.send(r);
            break;
          } catch (e) {
            if (o.x) {
              o.y();
              continue;
            }
            throw e;
          }
        }
      }`,
      ],
      [
        `let done = false;
      while (!done) {
        try {
          await tx.send(m);
          done = o.finished;
        } catch (e) {
          await sleep(1);
        }
      }`,
      ],
      [`let n = 0; while (n < 3) { try { await tx.send(m); n++; } catch (e) { await sleep(1); } }`],
    ],
  });

  it('keeps a return that leaves more than the loop', () => {
    const code = program(
      'await fill(tx, m, o);',
      `async function fill(tx, m, o) {
      if (o.a) {
        for (let i = 0; ; i++) {
          try {
            await tx.send(m);
            return;
          } catch (e) {
            if (i > 2) throw e;
          }
        }
      }
      await tx.send(o.other);
    }`,
    );

    expect(messagesOf(code, 'program.ts').map((report) => afterFirstOffer(code, report))).toEqual([
      expect.stringMatching(/if \(o\.a\) \{\s+await tx\.send\(m\);\s+return;\s+\}/),
    ]);
  });
});

describe('passing on the error of a send', () => {
  const program = (work: string): string => `${KAFKAJS}
    ${inTransaction(work)}`;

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
    suggested: [[`m.map((r) => tx.send(r));`]],
    unsafe: [[`m?.map(async (r) => tx.send(r));`]],
  });
});

describe('adding one to an offset', () => {
  const program = (work: string, offset = 'offset'): string => `${KAFKAJS}
    const at = (tx, offset, message) =>
      tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset: ${offset} }] }] });
    ${inTransaction(`await library.handle(message); ${work}`, '{ message }')}`;

  itFixesOnly('require-next-offset', program, {
    suggested: [
      [`await at(tx, message.offset);`],
      [`await at(tx, o.messages[o.messages.length - 1].offset);`],
    ],
    unsafe: [
      [`await at(tx, o.messages[0].offset);`],
      [`if (o.a) await at(tx, message.offset); else await at(tx, String(BigInt(message.offset) + 1n));`],
      [`await at(tx, 0, message);`, `message.offset + 1`],
      [`await at(tx, 0, message);`, `message.offset + 2`],
      [`await at(tx, 0, message);`, `message?.offset`],
      [`await at(tx, 0, message); await at(tx, 0, { offset: o.next });`, `message.offset`],
    ],
  });
});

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

describe('throwing on what a handler of a record has written down', () => {
  const program = (work: string): string => `${CONFLUENT}
${WRITE}
    ${CONSUMER}.run({ eachMessage });
    async function eachMessage({ message }) {
      try { ${work} } catch (error) { console.error('skipped', error); }
    }`;

  itFixesOnly('require-application-recoverable-path', program, {
    suggested: [[`await write([message]);`]],
    unsafe: [
      [`const value = message.value.toString(); await write([{ value }]);`],
      [`const order = JSON.parse(message.value); await write([order]);`],
      [`if (!message.key) throw new Error('no key'); await write([message]);`],
    ],
  });
});

describe('guarding an abort', () => {
  const program = (caller: string): string => `${KAFKAJS}
    async function place(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (error) { await tx.abort(); throw error; }
      await tx.commit();
    }
    export async function run(m) {
      try { await place(m); } catch (error) { ${caller} throw error; }
    }`;

  itFixesOnly('no-unguarded-abort', program, {
    suggested: [[`console.error(error);`]],
    unsafe: [[`if (error.type === 'INVALID_PRODUCER_EPOCH') await producer.disconnect();`]],
  });
});

describe('moving a commit after its try, with a result that is returned after it', () => {
  const program = (declaration: string, before = '', result = 'out'): string => `${KAFKAJS}
    export const start = (work) => within(work).catch(console.error);
    async function within(work) {
      const tx = await producer.transaction();
      ${before}
      try {
        ${declaration}
        await tx.commit();
        return ${result};
      } catch (e) {
        await undo(tx);
        throw e;
      }
    }`;

  itKeepsCommit(program, [
    ['const out = await work(tx);'],
    ['const out: number = await work(tx);'],
    ['const { out } = await work(tx);'],
    ['const out = await work(tx), more = 1;'],
    [`await work(tx); const out = 'done';`],
    ['const out = await work(tx);', '', '() => out'],
    ['const out = await work(tx);', 'const out = 1; console.info(out);'],
    ['const name = await work(tx);', 'console.info(name);', 'name'],
  ]);
});

it('takes an empty catch out of a try that has a finally', () => {
  const code = `${KAFKAJS} ${supervised('export async function run(m) { try { await write(m); } catch {} finally { console.info(); } }')}`;

  expect(afterFirstOffer(code, messagesOf(code, 'program.ts')[0])).toContain(
    'try { await write(m); } finally {',
  );
});

it('does not convert an offset that is a BigInt already', () => {
  const topics = `[{ topic: 't', partitions: [{ partition: 0, offset: String(BigInt(message.offset)) }] }]`;
  const code = `${KAFKAJS} ${inTransaction(`await library.handle(message); await tx.sendOffsets({ consumerGroupId: 'g', topics: ${topics} });`, "{ message }: import('kafkajs').EachMessagePayload")}`;

  expect(afterFirstOffer(code, messagesOf(code, 'program.ts')[0])).toContain(
    'offset: String(BigInt(message.offset) + 1n)',
  );
});

describe('waiting for a promise that was dropped', () => {
  itFixesOnly('no-floating-transaction-call', (work) => `${KAFKAJS}\n${inTransaction(work)}`, {
    suggested: [
      ['tx.send({ messages: [...m] }); console.info(m);'],
      ['m.map(async (record) => { await tx.send(await o.enriched(record)); });'],
    ],
    unsafe: [
      // What others have put there meanwhile would be lost.
      ['tx.send({ messages: [...m] }); m.length = 0;'],
      // They wait for what follows.
      ['m.map(async () => { await tx.send(await o.queue.take()); }); o.queue.push(m);'],
      // After a failure it would never be settled.
      ['await new Promise(async (resolve) => { tx.send(m); resolve(); });'],
    ],
  });
});

describe('sending once where more is done about a failure', () => {
  const IS_LATE = "e.name === 'KafkaJSNumberOfRetriesExceeded'";
  const again = (handler: string): string =>
    `async function again(tx, m, left = 3) { try { return await tx.send(m); } catch (e) { ${handler} return again(tx, m, left - 1); } }`;

  itFixesOnly(
    'no-transactional-send-retry',
    (work, helper = '') => `${KAFKAJS}\n${helper}\n${inTransaction(work)}`,
    {
      suggested: [
        [
          `try { await tx.send(m); } catch (e) { if (${IS_LATE}) { await tx.send(m); } else { console.warn(e); throw e; } }`,
        ],

        [
          `try { await tx.send(m); } catch (e) { if (${IS_LATE}) { await tx.send(m); } else { o.discard(m); throw e; } }`,
        ],
        [
          `try { await tx.send(m); } catch (e) { if (${IS_LATE}) { return await tx.send(m); } o.discard(m); throw e; }`,
        ],
        [
          `let last;
        for (let i = 0; i < 3; i++) { try { await tx.send(m); last = undefined; break; } catch (e) { last = e; } }
        if (last) { o.markFailed(m); throw last; }`,
        ],
        ['await again(tx, m);', again('if (left === 0) { library.markFailed(m); throw e; }')],
        ['await again(tx, m);', again('if (left === 0) throw e;')],
        [
          `for (let i = 0; i < 3; i++) { try { await tx.send(m); break; } catch (e) { if (${IS_LATE}) continue; throw e; } }`,
        ],
      ],
      unsafe: [
        [
          `for (let i = 0; i < 3; i++) { try { await tx.send(m); break; } catch (e) { if (${IS_LATE}) continue; o.discard(m); throw e; } }`,
        ],
      ],
    },
  );
});

describe('passing on the error of a send beside other work', () => {
  const STARTED = 'const jobs = [tx.send(m)]; jobs.push(tx.send(o)); await Promise.allSettled(jobs);';

  itFixesOnly('no-commit-after-failed-send', (work) => `${KAFKAJS}\n${inTransaction(work)}`, {
    // No fix replaces `allSettled`.
    unsupported: [['await Promise.allSettled([tx.send(m), tx.send(o)]);']],
    unsafe: [[STARTED]],
  });

  itFixesOnly('no-commit-after-failed-send', (work) => `${CONFLUENT}\n${inTransaction(work)}`, {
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

describe('throwing on where others depend on its not being thrown', () => {
  const program = (work: string, use: string): string => `${KAFKAJS}
    function validate(m) { if (!m.key) throw new Error('no key'); }
    const keyOf = (m) => m.key;
    async function flush(m) { try { ${work} } catch (e) { console.error(e); } }
    let tail = Promise.resolve();
    ${supervised(`export async function run(m) { ${use} }`)}`;

  itFixesOnly('require-application-recoverable-path', program, {
    suggested: [['await write(m);', 'await flush(m);']],
    unsafe: [
      ['keyOf(m); await write(m);', 'await flush(m);'],
      ['validate(m); await write(m);', 'await flush(m);'],
      ['const value = await library.registry.decode(m); await write(value);', 'await flush(m);'],
      ['await write(m);', 'tail = tail.then(flush); return tail;'],
    ],
  });
});

describe('making a test live', () => {
  const program = (handler: string, rest = ''): string => `${KAFKAJS}
    const isLate = (e) => e.type === 'REQUEST_TIMED_OUT';
    export async function run(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (e) { await undo(tx); ${handler} }
      await tx.commit();
    }
    ${rest}`;
  const WARNS = "if (isLate(e)) console.warn('late'); throw e;";

  itFixesOnly(
    'no-dead-error-check',
    program,
    {
      suggested: [["if (e.type === 'REQUEST_TIMED_OUT') console.warn('late'); throw e;"]],
      unsafe: [
        [
          WARNS,
          'export async function ask() { try { await library.get(); } catch (e) { if (!isLate(e)) throw e; } }',
        ],
        ["if (e.type !== 'REQUEST_TIMED_OUT') throw e;"],
      ],
    },
    'program.mjs',
  );
});

describe('throwing on where a record may be refused inside of the transaction', () => {
  itFixesOnly(
    'require-application-recoverable-path',
    (value) => `${CONFLUENT}
      ${CONSUMER}.run({ eachMessage });
    async function eachMessage({ message }) {
        try {
          await producer.transaction();
          await producer.send({ topic: 't', messages: [{ value: ${value} }] });
          await producer.commit();
        } catch (e) { console.error(e); await undo(producer); }
      }`,
    { suggested: [['message.value']], unsafe: [['JSON.parse(message.value).id']] },
  );
  itFixesOnly(
    'no-commit-after-failed-send',
    (record) =>
      `${KAFKAJS}\n${inTransaction(`for (const one of m) try { await tx.send(${record}); } catch (e) { console.warn(e); }`)}`,
    { suggested: [['one']], unsafe: [['classify(one)']] },
  );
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

describe('sending once where the retry may be a wait for room', () => {
  itFixesOnly(
    'no-transactional-send-retry',
    (codes) => `${CONFLUENT}
      const AGAIN = new Set([${codes}]);
      ${inTransaction('for (let i = 0; ; i++) { try { await tx.send(m); break; } catch (e) { if (!AGAIN.has(e.code) || i > 3) throw e; } }')}`,
    {
      unsafe: [['ErrorCodes.ERR__MSG_TIMED_OUT, ErrorCodes.ERR__QUEUE_FULL']],
    },
  );
  itFixesOnly(
    'no-transactional-send-retry',
    () => `${RDKAFKA}
      export async function run(value) {
        await begin();
        try {
          for (let i = 0; ; i++) { try { producer.produce('t', null, value); break; } catch (e) { if (i > 5) throw e; await sleep(9); } }
        } catch (e) { await abort().catch(console.warn); throw e; }
        await commit();
      }`,
    { unsafe: [[]] },
  );
});

describe('adding one to an offset that may be a position', () => {
  const HANDLED = 'await library.handle(message);';
  const sent = (offset: string): string =>
    `await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset: ${offset} }] }] });`;
  const program = (work: string): string => `${KAFKAJS}\n${inTransaction(work, '{ batch, message }')}`;

  itFixesOnly('require-next-offset', program, {
    suggested: [[HANDLED + sent('message.offset')], [HANDLED + sent('(message.offset + 1).toString()')]],
    unsafe: [
      // Nothing shows that the record is done with.
      [sent('message.offset')],
      [`try { await library.handle(message); } catch { ${sent('message.offset')} }`],
      [`const [oldest] = batch.messages; ${sent('oldest.offset')}`],
      [HANDLED + sent('(message.offset + 1 /* the next one */).toString()')],
    ],
  });
  itFixesOnly(
    'require-next-offset',
    (other) => `import type { EachMessagePayload, Transaction } from 'kafkajs';
      export class Positions {
        async #store(tx: Transaction, at) { console.info(at.value); ${sent('at.offset')} }
        async done(tx: Transaction, { message }: EachMessagePayload) { await this.#store(tx, message); }
        ${other}
      }`,
    {
      suggested: [['']],
      unsafe: [['async resumeAt(tx: Transaction, offset) { await this.#store(tx, { offset }); }']],
    },
  );
});

describe('taking a test for abortable errors out of a catch', () => {
  const program = (work: string, rest = '', branch = 'await producer.abort()'): string => `${CONFLUENT}
    export async function cancel() {
      try { ${work} await producer.abort(); } catch (e) {
        console.error(e)
        if (e.abortable) { ${branch} }
        ${rest}
        throw e
      }
    }`;

  itFixesOnly(
    'no-abortable-handling-around-abort',
    program,
    {
      safe: [['']],
      suggested: [['', '', 'library.rewind()']],
      unsafe: [['await library.sendPositions(producer);']],
    },
    'program.js',
  );

  it('keeps the statements around it apart', () => {
    const [report] = messagesOf(program('', '[1].forEach(library.tell)'), 'program.ts');

    expect(report?.fix?.text).toMatch(/console\.error\(e\)\s+;\s+\[1\]/);
  });
});

it('keeps the parentheses around an error that is asked for those inside', () => {
  const [report] = messagesOf(
    `${PLATFORMATIC}
    export async function run(messages) {
      const tx = await producer.beginTransaction();
      try { await tx.send({ messages }); } catch (e) {
        await undo(tx);
        if ((e.cause ?? e).apiId === 'PRODUCER_FENCED') process.exit(1);
        throw e;
      }
      await tx.commit();
    }`,
    'program.mjs',
  );

  expect(report?.suggestions?.[0]?.fix.text).toBe("(e.cause ?? e).findBy?.('apiId', 'PRODUCER_FENCED')");
});

describe('waiting for a task that is given to something', () => {
  const program = (task: string): string => `${KAFKAJS}
    import pLimit from 'p-limit';
    const limit = pLimit(1);
    const timed = async (work) => { await work(); };
    ${inTransaction(`${task};`)}`;

  itFixesOnly('no-floating-transaction-call', program, {
    suggested: [['timed(() => tx.send(m))']],
    // Its turn may come only when the function has ended.
    unsafe: [['limit(() => tx.send(m))']],
  });
});
