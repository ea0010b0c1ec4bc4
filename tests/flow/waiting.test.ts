import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports, inTransaction } from './variations.js';

describe('sends that are waited for together', () => {
  const program = (sending: string): string => `${KAFKAJS}
    export async function run(messages, options) {
      const tx = await producer.transaction();
      const send = () => tx.send({ topic: 't', messages });
      try {
        ${sending}
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    ['await Promise.race([send(), library.deadline(1000)]);'],
    [
      `const all = [send(), tx.send({ topic: 'u', messages })];
      await Promise.race(all);
      await Promise.all(all);`,
    ],
    [
      `const open = new Set();
      for (const m of messages) {
        const p = tx.send({ topic: 'u', messages: [m] }).then(() => open.delete(p));
        open.add(p);
        if (open.size > 5) await Promise.race(open);
      }
      await Promise.all(open);`,
    ],
    ['await Promise.all(messages.map(tx.send));'],
    ['await Promise.all(messages.map((m) => m.parts.map((p) => tx.send(p))).flat());'],
    ['await Array.fromAsync(messages, (m) => tx.send(m));'],
    ['await Promise.try(send);'],
    ["await Reflect.apply(tx.send, tx, [{ topic: 't', messages }]);"],
  ]);

  itReports('no-floating-transaction-call', program, [
    ["await Promise.race([send(), tx.send({ topic: 'u', messages })]);"],
    ["await Promise.any(messages.map((m) => tx.send({ topic: 'u', messages: [m] })));"],
    ['messages.forEach(tx.send);'],
    ['await messages.map((m) => tx.send(m));'],
    ['await Promise.all([messages.map((m) => tx.send(m))]);'],
  ]);
});

describe('sends that a library makes', () => {
  const program = (body: string): string => `${KAFKAJS}
    export async function run(messages, o) {
      const tx = await producer.transaction();
      ${body}
    }`;

  itLeavesAlone(program, [
    [
      `try {
        const send = _.throttle((m) => tx.send(m));
        await send(messages);
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        const queue = new library.PQueue();
        for (const m of messages) await queue.add(() => tx.send(m));
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        const breaker = new library.Breaker((m) => tx.send(m));
        await breaker.fire(messages);
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await library.Pool.for(messages)
          .process((m) => tx.send(m))
          .run();
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await library.Bluebird.map(messages, (m) => tx.send(m)).timeout(100);
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await Promise.all(_.map(messages, (m) => tx.send(m)));
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await Promise.all(
          _(messages)
            .chunk(5)
            .map((m) => tx.send(m))
            .value(),
        );
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await o.stream.map((m) => tx.send(m)).toArray();
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await Promise.all(
          messages
            .values()
            .map((m) => tx.send(m))
            .toArray(),
        );
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
    [
      `try {
        await Promise.all([..._.times(3, (m) => tx.send(m))]);
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();`,
    ],
  ]);
});

describe('an operation with a deadline', () => {
  const program = (attempt: string, ending = ''): string => `${KAFKAJS}
    const late = (ms) => new Promise((_, no) => setTimeout(() => no(new Error('late')), ms));
    const within = (p, ms) =>
      new Promise((ok, no) => {
        const t = setTimeout(() => no(new Error('late')), ms);
        p.then(ok, no).finally(() => clearTimeout(t));
      });
    export async function run(messages) {
      const tx = await producer.transaction();
      try {
        ${attempt}
      } catch (e) {
        await undo(tx);
        throw e;
      }
      ${ending}
    }`;

  itLeavesAlone(program, [
    ['await Promise.race([tx.send(messages), late(5)]);', 'await tx.commit();'],
    ['await within(tx.send(messages), 5);', 'await within(tx.commit(), 5);'],
  ]);

  itReports('no-abort-after-commit', program, [
    ['await Promise.race([tx.send(messages), late(5)]); await tx.commit();'],
    ['await within(tx.send(messages), 5); await tx.commit();'],
    ['await tx.send(messages); await within(tx.commit(), 5);'],
  ]);

  itReports('no-transactional-send-retry', program, [
    [
      `for (let n = 0; ; n++) {
        try {
          await within(tx.send(messages), 5);
          break;
        } catch (e) {
          if (n > 3) throw e;
        }
      }`,
      'await tx.commit();',
    ],
    [
      `for (let n = 0; ; n++) {
        try {
          await Promise.race([late(5), tx.send(messages)]);
          break;
        } catch (e) {
          if (n > 3) throw e;
        }
      }`,
      'await tx.commit();',
    ],
  ]);

  itReports('require-application-recoverable-path', program, [
    [
      'await Promise.race([tx.send(messages), late(5)]);',
      'await within(tx.commit(), 5).catch(console.error);',
    ],
  ]);
});

describe('the winner of a race', () => {
  const program = (body: string): string => `${KAFKAJS}
    import { setTimeout as delay } from 'node:timers/promises';
    export async function run(messages) {
      const tx = await producer.transaction();
      ${body}
    }`;

  itLeavesAlone(program, [
    [
      `const failure = await Promise.race([
        tx.send(messages).then(
          () => null,
          (e) => e,
        ),
        delay(5, new Error('late')),
      ]);
      if (failure) {
        await undo(tx);
        throw failure;
      }
      await tx.commit();`,
    ],
    [
      `const result = await Promise.race([
        tx.send(messages).then(
          () => 'sent',
          () => 'failed',
        ),
        delay(5, 'late'),
      ]);
      if (result !== 'sent') {
        await undo(tx);
        throw new Error(result);
      }
      await tx.commit();`,
    ],
    [
      `const { ok } = await Promise.race([
        tx.send(messages).then(
          () => ({ ok: true }),
          () => ({ ok: false }),
        ),
        delay(5, { ok: false }),
      ]);
      if (!ok) {
        await undo(tx);
        throw new Error('not sent');
      }
      await tx.commit();`,
    ],
  ]);
});

describe('a failure that is turned into a value', () => {
  const program = (sending: string): string => `${KAFKAJS}
    export async function run(messages, o) {
      const tx = await producer.transaction();
      let failed = false;
      const send = () => tx.send({ topic: 't', messages });
      ${sending}
      if (failed) {
        await undo(tx);
        throw new Error('not sent');
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    [
      `const rs = await Promise.allSettled([send(), tx.send(o)]);
      failed = rs.findIndex((r) => r.status === 'rejected') >= 0;`,
    ],
    [
      `const rs = await Promise.allSettled([send(), tx.send(o)]);
      failed = rs.map((r) => r.status).includes('rejected');`,
    ],
    [
      `const rs = await Promise.allSettled([send(), tx.send(o)]);
      failed = new Set(rs.map((r) => r.status)).has('rejected');`,
    ],
    [
      `const rs = await Promise.allSettled([send(), tx.send(o)]);
      failed = !!Object.groupBy(rs, (r) => r.status).rejected;`,
    ],
    [
      `const rs = await Promise.allSettled(_.map(messages, (m) => tx.send(m)));
      failed = rs.some((r) => r.reason);`,
    ],
    [
      `const rs = await Promise.all(
        messages.map((m) =>
          tx.send(m).then(
            () => true,
            () => false,
          ),
        ),
      );
      failed = rs.includes(false);`,
    ],
    [
      `const rs = await Promise.all(
        messages.map((m) =>
          tx.send(m).then(
            () => true,
            () => false,
          ),
        ),
      );
      failed = !rs.every(Boolean);`,
    ],
    [
      `const rs = await Promise.all(messages.map((m) => tx.send(m).catch(() => null)));
      failed = rs.includes(null);`,
    ],
    ['const rs = await Promise.all([send().catch(() => null)]); failed = rs.includes(null);'],
    [
      `const rs = await Promise.all(messages.map((m) => tx.send(m).catch((e) => e)));
      failed = rs.some((r) => r instanceof Error);`,
    ],
    ['const r = await send().catch((e) => e); failed = !Array.isArray(r);'],
    ['const r = await send().catch(() => null); failed = !Array.isArray(r);'],
    ['const r = await send().catch(() => []); failed = r.length === 0;'],
    ["const FAILED = Symbol('failed'); const r = await send().catch(() => FAILED); failed = r === FAILED;"],
    ['const FAILED = {}; const r = await send().catch(() => FAILED); failed = r === FAILED;'],
    ['const r = await send().then(() => 0, () => -1); failed = r < 0;'],
    [
      `const r = await send().then(
        () => library.Status.Sent,
        () => library.Status.Failed,
      );
      failed = r !== library.Status.Sent;`,
    ],
    ['const r = await send().then(() => library.SENT, () => library.FAILED); failed = r !== library.SENT;'],
    ["const r = await send().then(() => library.ok(), () => library.fail('send')); failed = r.isFailure;"],
    ["const r = await send().then(() => '', (e) => `failed: ${e.message}`); failed = r !== '';"],
    ['const r = await send().then(() => null, (e) => String(e)); failed = r !== null;'],
    ['const r = await send().then(() => undefined, (e) => e.message); if (r) failed = true;'],
    ['failed = await new Promise((ok) => send().then(() => ok(false), () => ok(true)));'],
    [
      `const r = await Promise.race([
        send().then(
          () => 'sent',
          () => 'failed',
        ),
        library.deadline(5),
      ]);
      failed = r !== 'sent';`,
    ],
    ['try { await send(); } catch { failed ||= true; }'],
    ['try { await send(); } catch { failed |= 1; }'],
    ['try { await send(); } catch { [failed] = [true]; }'],
  ]);
});

describe("an error's text as a result", () => {
  const program = (result: string, body = ''): string => `${KAFKAJS}
    const describe = (e) => \`\${e.name}: \${e.message}\`;
    async function attempt(m) {
      try {
        await write(m);
        return undefined;
      } catch (e) {
        return ${result};
      }
    }
    export async function run(m) {
      ${body}
    }`;

  itReports('require-application-recoverable-path', program, [
    ['describe(e)', 'const problem = await attempt(m); if (problem) console.error(problem);'],
  ]);

  itReports('no-futile-retry', program, [
    ['e.message', "for (let n = 0; n < 3; n++) { if (!(await attempt(m))) return; } throw new Error('x');"],
  ]);
});

describe('a map or forEach of a stream or of Bluebird', () => {
  const program = (work: string): string => `${KAFKAJS}
    ${inTransaction(work)}`;

  itLeavesAlone(program, [
    [`await library.Bluebird.resolve(m).map((r) => tx.send(r));`],
    [`await library.load().map((r) => tx.send(r), { concurrency: 1 });`],
    [`await library.Readable.from(m).forEach((r) => tx.send(r));`],
    [`await library.createReadStream(m).forEach((r) => tx.send(r));`],
  ]);
});
