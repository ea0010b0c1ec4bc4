import { describe, expect, it } from 'vitest';
import { KAFKAJS, supervised, type Template } from '../../../../harness/fix-preludes.js';
import { onlyOfferOf } from '../../../../harness/fixes/first-offer.js';
import { itFixesOnly } from '../../../../harness/fixes/variations.js';
import { lint, messagesOf } from '../../../../harness/lint.js';
import { afterFirstOffer, offersOf } from '../../../../harness/offered.js';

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

const REMAINING = 'A broken producer must still be recreated.';

describe('a commit stays in its try', () => {
  const program = (abort: string, rest: string): string => `${KAFKAJS}
    export async function run(producer: import('kafkajs').Producer, m) {
      const tx = await producer.transaction();
      try { await tx.send(m); await tx.commit(); } catch (e) { ${abort}; ${rest} }
    }`;
  const GUARDED = 'await tx.abort().catch(() => {})';
  const offer = (code: string): string | string[] => onlyOfferOf('no-abort-after-commit', code);

  it('where the handler closes a fenced producer', () => {
    const rest = "if (e.type === 'INVALID_PRODUCER_EPOCH') { await producer.disconnect(); return; } throw e;";

    expect(offer(program(GUARDED, rest))).toEqual([`Abort only if \`tx.isActive()\`. ${REMAINING}`]);
  });

  it('and an unguarded abort is reported although the process exits later', () => {
    const code = `${KAFKAJS}
      async function run(record) {
        const tx = await producer.transaction();
        try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
      }
      await run({ topic: 't', messages: [] }).catch(console.error);
      process.exit(1);`;

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toContain('no-abort-after-commit');
  });

  it('and is not reported at all where the handler ends the process', () => {
    const code = program(GUARDED, 'console.error(e); process.exit(1);');

    expect(lint(code, 'app.js').map(({ rule }) => rule)).not.toContain('no-abort-after-commit');
  });

  it("and its error is thrown where only the abort's failure kept it from being swallowed", () => {
    expect(offer(program('await tx.abort()', 'await library.park(m);'))).toEqual([
      `Rethrow \`e\` instead of aborting once the commit has started. Check that a failed commit does not need the rest of the handler, which the rethrow skips. ${REMAINING}`,
    ]);
  });
});

it("leaves it to the editor to give a commit's error to a caller that requeues some errors", () => {
  const code = `${KAFKAJS}
    async function place(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); await tx.commit(); } catch (e) { await tx.abort(); throw e; }
    }
    export async function run(m) {
      try { await place(m); } catch (e) { producer = make(); if (e.retriable) library.requeue(m); }
    }`;

  expect(offersOf(code, 'a.js', /no-abort-after-commit/).map(({ summary }) => summary)).toEqual([
    'editor: Move the commit after the `try`. Check that your recovery code suits the errors that now reach it. A failed commit may have succeeded, so its records must not be sent again.',
  ]);
});
