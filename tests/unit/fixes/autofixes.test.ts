/*
 * The conditions of each autofix, and the promises of suggestions. Each table starts with programs that meet
 * them.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lint } from '../../harness/lint.js';
import { EXPORTED_RESEND, offersOf } from '../../harness/offered.js';

const offerOf = (code: string, rule: RegExp, cwd?: string) => offersOf(code, 'app.ts', rule, cwd)[0];
const tierOf = (code: string, rule: RegExp) => offerOf(code, rule)?.summary.split(':')[0];

const KAFKAJS = `import { Kafka, type Producer } from 'kafkajs';
const create = () => new Kafka({ brokers: [] }).producer({ transactionalId: 'a' });`;
const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`;

describe('removing a branch', () => {
  const WRAPPER = /^editor: .* no wrapper/;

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
    [`error.findBy('apiId', 'TRANSACTION_ABORTABLE')`, /^editor: .* any error code/],
    [`error.findBy('apiCode', 120)`, /^editor: .* any error code/],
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
  ['await tx.abort().catch(() => tx.abort());', 'unsafe'],
  ['try { await tx.abort(); } catch (e) { await tx.abort(); }', 'unsafe'],
  ['try { await tx.abort().catch(() => tx.abort()); } catch (e) { return e.message; }', 'unsafe'],
  ['for (let n = 0; ; n++) { try { await tx.abort(); break; } catch (e) { if (n > 1) throw e; } }', 'unsafe'],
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
    begin = 'await producer.beginTransaction();',
    loop = 'for (let n = 1; ; n++)',
    receiver = 'producer',
    success = 'break;',
    isOther = `error.name !== 'TimeoutException'`,
    isLast = 'n === 3',
    pause = '',
  }) => `${top}
export class Store {
  readonly limit = 3;
  constructor(private readonly logger: Logger) {}
  async save(producer: Client, job) {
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
      await producer.commitTransaction();
    } catch (failure) {
      await producer.close();
      throw failure;
    }
  }
}`;

  it.each([
    [{}, true],
    [{ top: 'const MAX = 3;', isLast: 'n >= MAX' }, true],
    [{ isLast: 'n >= this.limit' }, true],
    [{ top: 'const DELAYS = [1, 2];', isLast: 'n > DELAYS.length' }, true],
    [{ loop: 'for (let left = 2; ; left--)', isLast: 'left === 0' }, true],
    [{ top: 'const MAX = Infinity;', isLast: 'n >= MAX' }, false],
    [{ top: 'const MAX = -1;', isLast: 'n === MAX' }, false],
    [{ isLast: 'n >= job.limit' }, false],
    [{ loop: 'for (let left = job.limit; ; left--)', isLast: 'left === 0' }, false],
    [{ begin: 'if (job.isAtomic) await producer.beginTransaction();' }, false],
    [{ begin: 'job.isAtomic && (await producer.beginTransaction());' }, false],
  ])(
    'depends only on its callers with constant attempts, in a certain transaction: %j',
    (parts, isCertain) => {
      const { summary } = offerOf(program(parts), /send-retry/) ?? {};

      expect(summary).toMatch(/^unsafe/);
      expect(summary === EXPORTED_RESEND).toBe(isCertain);
    },
  );

  it.each([
    ['let done = false; for (let n = 1; !done; n++)', 'done = true;', EXPORTED_RESEND],
    ['let done; for (let n = 1; !done; n++)', 'done = true;', EXPORTED_RESEND],
    ['for (let n = 0; n <= job.limit; n++)', 'break;', /^unsafe/],
    ['for (let n = 0; n < job.limit; n++)', 'break;', /^editor: .* a first attempt/],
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

      expect(output).toContain(`${directive}\nexport class`);
    },
  );

  it('is refused if it would delete a directive for later code', () => {
    expect(offerOf(program({ isLast: '/* eslint-disable eqeqeq */ n == 3' }), /send-retry/)?.summary).toMatch(
      /^none: .* directive/,
    );
  });

  it.each([
    [false, /^editor: .* is then unused/],
    [true, /^none: .* unused/],
  ])('leaves an injected logger unused unless the tsconfig forbids it: %s', (noUnusedLocals, summary) => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'leftover-'));
    onTestFinished(() => {
      rmSync(cwd, { recursive: true });
    });
    writeFileSync(path.join(cwd, 'package.json'), '{}');
    writeFileSync(path.join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions: { noUnusedLocals } }));

    expect(offerOf(program({ pause: `this.logger.warn('Retrying');` }), /send-retry/, cwd)?.summary).toMatch(
      summary,
    );
  });

  it.each([
    [`import { TimeoutException, type Client } from 'bus';`, `import { type Client } from 'bus';`],
    [`import { Client, TimeoutException } from 'bus';`, `import { Client } from 'bus';`],
    [`import Client, { TimeoutException } from 'bus';`, `import Client from 'bus';`],
  ])('removes the unused name from %s', (top, expected) => {
    const code = program({ top, isOther: '!(error instanceof TimeoutException)' });
    const offer = offerOf(code, /send-retry/);

    expect([offer?.summary, offer?.output.split('\nexport')[0]]).toEqual([EXPORTED_RESEND, expected]);
  });

  it('removes an empty exception class that has lost its last use', () => {
    const top = 'class TimeoutException extends Error {}';
    const offer = offerOf(program({ top, isOther: '!(error instanceof TimeoutException)' }), /send-retry/);

    expect([offer?.summary, offer?.output.split(' {')[0]]).toEqual([EXPORTED_RESEND, 'export class Store']);
  });

  it('removes an unused default import beside a type', () => {
    const code = program({
      top: `import timers, { type Client } from 'node:timers/promises';`,
      pause: 'await timers.setTimeout(5);',
    });

    expect(offerOf(code, /send-retry/)?.output).toMatch(
      /^import \{ type Client \} from 'node:timers\/promises';\nexport/,
    );
  });
});

describe('adding the default', () => {
  const FUNCTION = `(producer, record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
    await producer.commitTransaction();
  } catch (error) {
    if (error.name === 'TransactionAbortableException') {
      await producer.abortTransaction();
    } else if (error.name === 'ProducerFencedException') {
      await producer.close();
      throw error;
    }
  }
}`;

  it.each([
    ['async function save…', 'autofix'],
    ['const save = async function …', 'autofix'],
    ['export async function save…', 'unsafe'],
    ['export default async function …', 'unsafe'],
    ['async function save…\nexport { save };', 'unsafe'],
    ['async function save…\nexport default save;', 'unsafe'],
    ['exports.save = async function …', 'unsafe'],
    ['async function save…\nmodule.exports = { save };', 'unsafe'],
    ['export class Store { async save… }', 'unsafe'],
    ['export class Store { private async save… run(name, job) { return this[name](job); } }', 'unsafe'],
    ['export class Store extends Worker { async save… }', 'editor'],
    ['export class Store { @Cron() async save… }', 'editor'],
    ['export class Store { async save… }\nregister(new Store());', 'editor'],
    ['register({ async save… });', 'editor'],
    ['socket.onmessage = async function …', 'editor'],
    [`queue.on('job', async function save…);`, 'none'],
    ['async function save…\nexports.job = schedule(save);', 'none'],
  ])('is an autofix only if nothing can call the function: %s', (frame, tier) => {
    expect(tierOf(frame.replace('…', FUNCTION), /recoverable-path/)).toBe(tier);
  });

  it.each([
    ['console.warn(error);', /^unsafe/],
    ['console.warn(error); waiting.push(producer);', /^editor: .* repeats a failed commit/],
    ['console.warn(error); waiting.push(() => producer.commit());', /^editor: .* repeats a failed commit/],
  ])('does not close a producer whose commit may be resumed: %s', (otherwise, summary) => {
    const code = `${CONFLUENT}
export async function save() {
  const waiting = [];
  await producer.transaction();
  try {
    await producer.commit();
  } catch (error) {
    if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) {
      console.error('Fenced');
      await producer.disconnect();
    } else {
      ${otherwise}
    }
  }
  return waiting;
}`;

    expect(offerOf(code, /recoverable-path/)?.summary).toMatch(summary);
  });
});

it.each([
  ['Pino', `this.logger.info({ error }, 'Failed');`, 'this.logger.error'],
  ['Own', `this.logger.warn('Failed');`, 'this.logger.warn'],
  ['Own', `this.logger.error({ error }, 'Failed');`, 'console.error'],
  ['Own', `this.logger.error('Failed', error);`, 'console.error'],
  ['Own', `this.logger.info('Failed');`, 'console.error'],
  ['Own | undefined', `if (this.logger) this.logger.error('Failed');`, 'console.error'],
])('logs a failed abort with a call that is sure to compile: %s, %s', (type, log, callee) => {
  const code = `${KAFKAJS}
import type { Logger as Pino } from 'pino';
export class Store {
  constructor(private producer: Producer, private logger: ${type}) {}
  async save(record) {
    const tx = await this.producer.transaction();
    try {
      await tx.send(record);
    } catch (error) {
      ${log}
      await tx.abort();
      throw error;
    }
    await tx.commit();
  }
}`;

  expect(offerOf(code, /unguarded-abort/)?.output).toContain(`(abortError: unknown) => ${callee}(`);
});

it('does not correct a table of codes if that starts a resend', () => {
  const code = `${CONFLUENT}
export async function save(record) {
  await producer.transaction();
  try {
    await producer.send(record);
  } catch (error) {
    if (error.code !== KafkaJS.ErrorCode.ERR__MSG_TIMED_OUT) throw error;
    await producer.send(record);
  }
  await producer.commit();
}`;

  expect(offerOf(code, /dead-error|send-retry/)?.output).not.toContain('ErrorCodes');
});
