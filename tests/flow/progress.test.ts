import { describe, expect, it } from 'vitest';
import { reports } from './reports.js';

/** A program that sends records one by one, and then asks whether it has sent them all. */
const program = (sends: string, complete: string): string => `
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['broker:9092'] }).producer({
  transactionalId: 't', idempotent: true, maxInFlightRequests: 1,
});
export async function publish(rows) {
  const transaction = await producer.transaction();
  const send = (row) => transaction.send({ topic: 'rows', messages: [{ value: row }] });
  ${sends}
  if (!(${complete})) {
    await transaction.abort().catch(() => undefined);
    throw new Error('not published');
  }
  await transaction.commit();
}
`;
const COUNTED =
  'let sent = 0; for (const row of rows) { try { await send(row); sent += 1; } catch (error) { console.error(error); } }';
const LISTED =
  'const sent = []; for (const row of rows) { try { await send(row); sent.push(row); } catch (error) { console.error(error); } }';
const CHAINED =
  'let sent = 0; for (const row of rows) await send(row).then(() => { sent += 1; }, (error) => { console.error(error); });';
const SETTLED =
  "const results = await Promise.allSettled(rows.map(send)); const sent = results.filter((r) => r.status === 'fulfilled');";
const ANSWERED =
  'const answers = []; for (const row of rows) answers.push(await send(row).then(() => true, () => false));';

describe('who compares how many were sent with how many there were', () => {
  it.each([
    [COUNTED, 'sent === rows.length'],
    [COUNTED, 'sent >= rows.length'],
    [LISTED, 'sent.length === rows.length'],
    [CHAINED, 'sent === rows.length'],
    [SETTLED, 'sent.length === rows.length'],
    [ANSWERED, '!answers.includes(false)'],
  ])('has heard of the failures: %s %s', (sends, complete) => {
    expect(reports(program(sends, complete))).toEqual([]);
  });

  it.each([
    [COUNTED, 'sent > 0'],
    [LISTED, 'sent.length > 0'],
    [COUNTED.replace('sent += 1; } catch (error) {', '} catch (error) { sent += 1;'), 'rows.length > sent'],
    [SETTLED, 'sent.length > 0'],
    [ANSWERED, 'answers.includes(true)'],
  ])('has not when something else is asked: %s %s', (sends, complete) => {
    expect(reports(program(sends, complete))).toEqual([
      expect.stringContaining('no-commit-after-failed-send'),
    ]);
  });
});

describe('what `in` asks of an object', () => {
  const settled = (failed: string): string => `
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['broker:9092'] }).producer({
  transactionalId: 't', idempotent: true, maxInFlightRequests: 1,
});
export async function publish(messages) {
  const transaction = await producer.transaction();
  const outcome = await transaction.send({ topic: 'rows', messages }).then(
    (value) => ({ value }),
    (reason) => ({ reason }),
  );
  if (${failed}) {
    await transaction.abort().catch(() => undefined);
    throw outcome.reason;
  }
  await transaction.commit();
}
`;

  it('is known of one that the program has made', () => {
    expect(reports(settled("'reason' in outcome"))).toEqual([]);
    expect(reports(settled("!('value' in outcome)"))).toEqual([]);
  });

  it('is told apart', () => {
    expect(reports(settled("'cause' in outcome"))).toEqual([
      expect.stringContaining('no-commit-after-failed-send'),
    ]);
  });
});

describe('a handler that asks how far the attempt had come', () => {
  const publish = (steps: { before: string; sent: string; isOpen: string }): string => `
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['broker:9092'] }).producer({
  transactionalId: 't', idempotent: true, maxInFlightRequests: 1,
});
export async function publish(rows) {
  ${steps.before}
  const transaction = await producer.transaction();
  try {
    for (const row of rows) {
      await transaction.send({ topic: 'rows', messages: [{ value: row }] });
    }
    ${steps.sent}
    await transaction.commit();
  } catch (error) {
    if (${steps.isOpen}) await transaction.abort().catch(() => undefined);
    throw error;
  }
}
`;

  it.each([
    ["const steps = ['open'];", "steps.push('commit');", "steps.at(-1) !== 'commit'"],
    ['let done = 0;', 'done |= 4;', '(done & 4) === 0'],
    [
      "const progress = new Map(); progress.set('state', 'open');",
      "progress.set('state', 'ending');",
      "progress.get('state') === 'open'",
    ],
  ])('knows which operation has failed: %s', (before, sent, isOpen) => {
    expect(reports(publish({ before, sent, isOpen }))).toEqual([]);
  });

  it.each([
    // It counts failures, or was changed before anything was tried.
    ['let failures = 0;', 'failures = 0;', '++failures < rows.length'],
    ['let tries = rows.length; tries += 1;', '', 'tries > 3'],
  ])('does not know it by something else: %s', (before, sent, isOpen) => {
    expect(reports(publish({ before, sent, isOpen }))).not.toEqual([]);
  });
});
