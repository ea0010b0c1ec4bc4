/* The conditions of each autofix. Each table starts with programs that meet them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lint } from '../../harness/lint.ts';
import { SEND_ONCE, offersOf } from '../../harness/offered.ts';

const offerOf = (code: string, rule: RegExp, cwd?: string) => offersOf(code, 'app.ts', rule, cwd)[0];
const tierOf = (code: string, rule: RegExp) => offerOf(code, rule)?.summary.split(':')[0];

const KAFKAJS = `import { Kafka, type Producer } from 'kafkajs';
const create = () => new Kafka({ brokers: [] }).producer({ transactionalId: 'a' });`;

describe('removing a branch', () => {
  const WRAPPER = /^unsafe: Remove the check/;

  it.each([
    ['private producer = create();', /^autofix$/],
    [
      'private producer!: Producer; async start() { this.producer = create(); await this.producer.connect(); }',
      /^autofix$/,
    ],
    ['constructor(private producer: Producer) {}', WRAPPER],
    ['constructor(private producer: any) {}', WRAPPER],
    ['constructor(private producer: Producer = create()) {}', WRAPPER],
    [
      'private producer: Producer; constructor(given?: Producer) { this.producer = given ?? create(); }',
      WRAPPER,
    ],
    ['private producer: Producer = instrument(create());', WRAPPER],
    ['private producer = create(); constructor() { instrument(this); }', /^editor: Remove the check/],
    ['private producer = create(); use(other: Producer) { this.producer = other; }', WRAPPER],
  ])('needs to see the producer being created: %s', (member, summary) => {
    const code = `${KAFKAJS}
import { instrument } from 'tracing';
export class Store {
  ${member}
  async save(messages) {
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'a', messages });
    } catch (error) {
      if (error.name !== 'SendTimeout') throw error;
      await tx.send({ topic: 'a', messages });
    }
    await tx.commit();
  }
}`;

    expect(offerOf(code, /send-retry/)?.summary).toMatch(summary);
  });

  it.each([
    [
      'send(record)',
      'send',
      'it can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
    ],
    [
      'abort()',
      'abort',
      'the second abort fails too. Abort once. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
    ],
  ])('says that a wrapper may make a retry of %s run', (call, method, rest) => {
    const code = `import type { Transaction } from 'kafkajs';
export async function run(tx: Transaction, record) {
  try {
    await tx.${call};
  } catch (error) {
    if (error.name !== 'BrokerTimeout') throw error;
    await tx.${call};
  }
}`;

    expect(lint(code, 'app.ts').map(({ message }) => message)).toEqual([
      `This retry never runs unless a wrapper changes the errors from \`${method}()\` (line 4), and then ${rest}`,
    ]);
  });

  it.each([
    [`error.name === 'TransactionAbortableException'`, /^autofix$/],
    [`error.findBy('apiId', 'TRANSACTION_ABORTABLE')`, /^editor: Remove the check/],
    [`error.findBy('apiCode', 120)`, /^editor: Remove the check/],
    [`error.errors?.[0]?.apiId === 'TRANSACTION_ABORTABLE'`, /^none/],
  ])('allows for any code from Platformatic: %s', (test, summary) => {
    const code = `import { Producer } from '@platformatic/kafka';
const producer = new Producer({ transactionalId: 'a', idempotent: true });
export async function probe() {
  const tx = await producer.beginTransaction();
  try {
    await tx.abort();
  } catch (error) {
    if (${test}) await producer.close();
    throw error;
  }
}`;

    expect(offerOf(code, /around-abort/)?.summary).toMatch(summary);
  });
});

it.each([
  ['await tx.abort().catch(() => tx.abort()).catch(console.error);', 'autofix'],
  ['try { await tx.abort(); } catch { await tx.abort().catch(() => {}); }', 'autofix'],
  [
    'for (let n = 0; n < 2; n++) { try { await tx.abort(); break; } catch (e) { console.error(e); } }',
    'autofix',
  ],
  ['await tx.abort().catch(() => tx.abort());', 'editor'],
  ['try { await tx.abort(); } catch (e) { await tx.abort(); }', 'editor'],
  ['try { await tx.abort().catch(() => tx.abort()); } catch (e) { return e.message; }', 'editor'],
  ['for (let n = 0; ; n++) { try { await tx.abort(); break; } catch (e) { if (n > 1) throw e; } }', 'editor'],
])('removes a second abort by an autofix only if the function ends as before: %s', (abort, tier) => {
  const code = `${KAFKAJS}
export async function save(producer: Producer, record) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
  } catch (error) {
    ${abort}
    throw error;
  }
  await tx.commit();
}`;

  expect(tierOf(code, /around-abort/)).toBe(tier);
});

describe('removing a resend', () => {
  const program = ({
    top = '',
    head = 'async function save(producer: Client, job)',
    tail = '',
    begin = 'await producer.beginTransaction();',
    loop = 'for (let n = 1; ; n++)',
    receiver = 'producer',
    success = 'break;',
    isOther = `error.name !== 'TimeoutException'`,
    isLast = 'n === 3',
    pause = '',
  }) => `${top}
${head} {
    ${begin}
    try {
      ${loop} {
        try {
          await ${receiver}.send(job.record);
          ${success}
        } catch (error) {
          if (${isOther} || ${isLast}) throw error;
          ${pause}
        }
      }
      await producer.commitTransaction(5000); // the argument rules out a restart
    } catch (failure) {
      await producer.close();
      throw failure;
    }
}${tail}`;
  const AS_METHOD = {
    head: 'export class Store { readonly limit = 3; constructor(private readonly logger: Logger) {} async save(producer: Client, job)',
    tail: '}',
  };

  it.each([
    [{}, true],
    [{ top: 'const MAX = 3;', isLast: 'n >= MAX' }, true],
    [{ ...AS_METHOD, isLast: 'n >= this.limit' }, false],
    [{ top: 'const DELAYS = [1, 2];', isLast: 'n > DELAYS.length' }, true],
    [{ loop: 'for (let left = 2; ; left--)', isLast: 'left === 0' }, true],
    [{ top: 'const MAX = Infinity;', isLast: 'n >= MAX' }, false],
    [{ top: 'const MAX = -1;', isLast: 'n === MAX' }, false],
    [{ isLast: 'n >= job.limit' }, false],
    [{ loop: 'for (let left = job.limit; ; left--)', isLast: 'left === 0' }, false],
    [{ begin: 'if (job.isAtomic) await producer.beginTransaction();' }, false],
    [{ begin: 'job.isAtomic && (await producer.beginTransaction());' }, false],
  ])('is automatic only with constant attempts, in a certain transaction: %j', (parts, isCertain) => {
    const { summary } = offerOf(program(parts), /send-retry/) ?? {};

    expect(summary).toBe(isCertain ? 'autofix' : SEND_ONCE);
  });

  it.each([
    ['let done = false; for (let n = 1; !done; n++)', 'done = true;', 'autofix'],
    ['let done; for (let n = 1; !done; n++)', 'done = true;', 'autofix'],
    ['for (let n = 0; n <= job.limit; n++)', 'break;', SEND_ONCE],
    ['for (let n = 0; n < job.limit; n++)', 'break;', SEND_ONCE],
    ['let done = job.isPreview; for (let n = 1; !done; n++)', 'done = true;', /^none/],
    ['let done = true; for (let n = 1; !done || job.force; n++)', 'done = true; break;', /^none/],
  ])('does not enter a loop that was skipped: %s', (loop, success, summary) => {
    expect(offerOf(program({ loop, success }), /send-retry/)?.summary).toMatch(summary);
  });

  it.each(['/* eslint-disable no-console */', '/* global Client */', '// @ts-nocheck'])(
    'keeps %s above a constant that it removes',
    (directive) => {
      const { output } =
        offerOf(program({ top: `${directive}\nconst MAX = 3;`, isLast: 'n >= MAX' }), /send-retry/) ?? {};

      expect(output).toContain(`${directive}\nasync function`);
    },
  );

  it('is refused if it would delete a directive for later code', () => {
    expect(offerOf(program({ isLast: '/* eslint-disable eqeqeq */ n == 3' }), /send-retry/)?.summary).toMatch(
      /^none: .* directive/,
    );
  });

  it.each([
    [false, SEND_ONCE],
    [true, /^none: .* unused/],
  ])('leaves an injected logger unused unless the tsconfig forbids it: %s', (noUnusedLocals, summary) => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'leftover-'));
    onTestFinished(() => {
      rmSync(cwd, { recursive: true });
    });
    writeFileSync(path.join(cwd, 'package.json'), '{}');
    writeFileSync(path.join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions: { noUnusedLocals } }));

    expect(
      offerOf(program({ ...AS_METHOD, pause: `this.logger.warn('Retrying');` }), /send-retry/, cwd)?.summary,
    ).toMatch(summary);
  });

  it.each([
    [`import { TimeoutException, type Client } from 'bus';`, `import { type Client } from 'bus';`],
    [`import { Client, TimeoutException } from 'bus';`, `import { Client } from 'bus';`],
    [`import Client, { TimeoutException } from 'bus';`, `import Client from 'bus';`],
  ])('removes the unused name from %s', (top, expected) => {
    const code = program({ top, isOther: '!(error instanceof TimeoutException)' });
    const offer = offerOf(code, /send-retry/);

    expect([offer?.summary, offer?.output.split('\nasync')[0]]).toEqual(['autofix', expected]);
  });

  it('removes an empty exception class that has lost its last use', () => {
    const top = 'class TimeoutException extends Error {}';
    const offer = offerOf(program({ top, isOther: '!(error instanceof TimeoutException)' }), /send-retry/);

    expect([offer?.summary, offer?.output.split('(')[0]]).toEqual(['autofix', 'async function save']);
  });

  it('removes an unused default import beside a type', () => {
    const code = program({
      top: `import timers, { type Client } from 'node:timers/promises';`,
      pause: 'await timers.setTimeout(5);',
    });

    expect(offerOf(code, /send-retry/)?.output).toMatch(
      /^import \{ type Client \} from 'node:timers\/promises';\nasync/,
    );
  });
});
