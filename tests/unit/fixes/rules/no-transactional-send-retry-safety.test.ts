import { describe, expect, it } from 'vitest';
import { CONFLUENT, KAFKAJS, RDKAFKA } from '../../../harness/fix-preludes.ts';
import { inSupervisedTransaction, itFixesOnly } from '../../../harness/fixes/variations.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { afterFirstOffer } from '../../../harness/offered.ts';

describe('sending once', () => {
  const program = (work: string, helper = ''): string => `${KAFKAJS}
    import pRetry from 'p-retry';
    import { handleAll, retry, timeout, wrap } from 'cockatiel';
    ${helper}
    ${inSupervisedTransaction(work)}`;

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

describe('sending once where more is done about a failure', () => {
  const IS_LATE = "e.name === 'KafkaJSNumberOfRetriesExceeded'";
  const again = (handler: string): string =>
    `async function again(tx, m, left = 3) { try { return await tx.send(m); } catch (e) { ${handler} return again(tx, m, left - 1); } }`;

  itFixesOnly(
    'no-transactional-send-retry',
    (work, helper = '') => `${KAFKAJS}\n${helper}\n${inSupervisedTransaction(work)}`,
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

describe('sending once where the retry may be a wait for room', () => {
  itFixesOnly(
    'no-transactional-send-retry',
    (codes) => `${CONFLUENT}
      const AGAIN = new Set([${codes}]);
      ${inSupervisedTransaction('for (let i = 0; ; i++) { try { await tx.send(m); break; } catch (e) { if (!AGAIN.has(e.code) || i > 3) throw e; } }')}`,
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
