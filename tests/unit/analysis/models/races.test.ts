/* An operation that loses `Promise.race` against a timer is still pending. */
import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../harness/lint.ts';

const RESEND = 'no-transactional-send-retry';
const FLOATING = 'no-floating-transaction-call';

const program = (work: string): string => `import { Kafka } from 'kafkajs';
import express from 'express';
import pTimeout from 'p-timeout';
import { setTimeout as delay } from 'node:timers/promises';
import { deadline } from 'some-package';
const make = () => new Kafka({ brokers: [] }).producer({ transactionalId: 'meters' });
const LATE = Symbol('late');
class Late extends Error {}
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
let producer = make();
async function store(reading, readings) {
  try {
    const transaction = await producer.transaction();
    ${work}
    await transaction.commit();
  } catch (failure) {
    producer = make(); await producer.connect();
    throw failure;
  }
}
express().put('/', (request, response, next) => store(request.body, request.body.all).catch(next));`;

const reportsIn = (work: string) =>
  lint(program(work), 'meters.js', 'recommended').filter(({ rule }) => rule !== 'no-concurrent-transactions');
const rulesIn = (work: string): string[] => reportsIn(work).map(({ rule }) => rule);
const race = (timer: string): string => `await Promise.race([transaction.send(reading), ${timer}])`;

describe.each([
  ["new Promise((resolve) => setTimeout(resolve, 500, 'late'))", "'late'"],
  ['new Promise((resolve) => { setTimeout(() => resolve(null), 500); })', 'null'],
  ['new Promise((resolve) => setTimeout(() => resolve(LATE), 500))', 'LATE'],
  ["pause(500).then(() => 'late')", "'late'"],
  ["delay(500, 'late')", "'late'"],
  ['pause(500)', 'undefined'],
])('a timer that resolves: %s', (timer, value) => {
  it('is left alone if the timeout is a failure', () => {
    expect(rulesIn(`if ((${race(timer)}) === ${value}) throw new Late();`)).toEqual([]);
  });

  it('makes a second send a resend', () => {
    expect(rulesIn(`if ((${race(timer)}) === ${value}) await transaction.send(reading);`)).toEqual([RESEND]);
  });

  it('lets the send float at the commit', () => {
    expect(rulesIn(`${race(timer)};`)).toEqual([FLOATING]);
  });
});

describe.each([
  'new Promise((_, reject) => setTimeout(() => reject(new Late()), 500))',
  'new Promise((resolve, reject) => setTimeout(reject, 500, new Late()))',
  'pause(500).then(() => { throw new Late(); })',
  '(async () => { await new Promise((_, reject) => setTimeout(reject, 500, new Late())); })()',
])('a timer that rejects: %s', (timer) => {
  it('is left alone if the rejection reaches the recovery', () => {
    expect(rulesIn(`${race(timer)};`)).toEqual([]);
  });

  it('makes a second send a resend', () => {
    const work = `try { ${race(timer)}; } catch (error) {
      if (!(error instanceof Late)) throw error;
      await transaction.send(reading);
    }`;
    expect(rulesIn(work)).toEqual([RESEND]);
  });
});

describe('a race', () => {
  it('names the pending call', () => {
    const works = [
      `${race('pause(500)')};`,
      `if (!(${race('pause(500)')})) await transaction.send(reading);`,
    ];
    expect(
      messagesOf(program(`${race('pause(500)')};`), 'meters.js').map(({ messageId }) => messageId),
    ).toContain('race');
    expect(works.flatMap(reportsIn).map(({ message }) => message)).toEqual([
      'If the timer wins the race, `send()` (line 14) is still pending at the commit on line 15. Treat the timeout as a failed send: abort instead of committing, and throw.',
      'This resends the records of `send()` (line 14) after a timer has won the race, while that call can still write them. Rethrow instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });

  it('in a loop of attempts is a resend', () => {
    const work = `for (let attempt = 1; !(${race('pause(500)')}); attempt++) if (attempt === 3) throw new Late();`;
    expect(rulesIn(work)).toEqual([RESEND]);
  });

  it('in a loop over records is no resend', () => {
    expect(rulesIn(`for (const reading of readings) ${race('pause(500)')};`)).toEqual([FLOATING]);
  });

  it('is left alone if the loser is awaited afterwards', () => {
    const work = `const sent = transaction.send(reading);
    if (!(await Promise.race([sent, pause(500)]))) console.warn('slow');
    await sent;`;
    expect(rulesIn(work)).toEqual([]);
  });

  it('is left alone if the timer sets a flag that is tested', () => {
    const work = `let isLate = false;
    ${race('new Promise((resolve) => setTimeout(() => { isLate = true; resolve(); }, 500))')};
    if (isLate) throw new Late();`;
    expect(rulesIn(work)).toEqual([]);
  });

  it('is left alone if the other promise is unknown, and may only reject', () => {
    expect(rulesIn(`${race('deadline(500)')};`)).toEqual([]);
  });

  it('can be won by the work after that has handled an error', () => {
    const work = `const commit = () => transaction.commit().catch(() => transaction.abort());
    const done = commit().catch(console.error);
    await Promise.race([done, new Promise((_, reject) => setTimeout(() => reject(new Late()), 500))]);
    return;`;
    expect(rulesIn(work)).toContain('no-abort-after-commit');
  });

  it('is what p-timeout does', () => {
    const work = 'await pTimeout(transaction.send(reading), { fallback: () => transaction.send(reading) });';
    expect(rulesIn(work)).toEqual([RESEND]);
  });
});
