import { describe, expect, it } from 'vitest';
import { reports } from './reports.js';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

/** A program that begins a transaction, sends in it and commits it, each on a condition. */
const program = (begins: string, ends: string, before = ''): string => `
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['broker:9092'] }).producer({
  transactionalId: 't', idempotent: true, maxInFlightRequests: 1,
});
const isLarge = (order) => order.total > 100;
export async function publish(order, rows) {
  ${before}
  let transaction;
  if (${begins}) transaction = await producer.transaction();
  try {
    if (${begins}) await transaction.send({ topic: 'orders', messages: rows });
  } catch (error) {
    await transaction.abort().catch(() => undefined);
    throw error;
  }
  if (${ends}) await transaction.commit();
}
`;
const GATHERED = 'const found = []; for (const row of rows) if (row.ok) found.push(row);';

describe('a condition that is asked again', () => {
  it.each([
    ['rows.length > 0', 'rows.length > 0'],
    ['rows.length > 0', 'rows.length !== 0'],
    ['rows.length > 0', '!(rows.length === 0)'],
    ['rows.length', '0 < rows.length'],
    ['rows.size >= 1', '!(rows.size < 1)'],
    ['order.total > 100', 'order.total > 100'],
    ['order.total > 100', '!(order.total <= 100)'],
    ['order.total >= 100', '!(order.total < 100)'],
    ['order.owner === order.payer', 'order.owner === order.payer'],
    ['isLarge(order)', 'isLarge(order)'],
    ["order.tags?.includes('large')", "order.tags?.includes('large')"],
  ])('has the answer that it had: %s, then %s', (begins, ends) => {
    expect(reports(program(begins, ends))).toEqual([]);
  });

  it.each([
    ['found.length > 0', 'found.length > 0', GATHERED],
    ['found.length > 0', 'has', `${GATHERED} const has = found.length > 0;`],
    ['has', 'found.length !== 0', `${GATHERED} const has = found.length > 0;`],
    ['large', 'order.total > 100', 'const large = order.total > 100;'],
  ])('has it of what the function has gathered or kept: %s, then %s', (begins, ends, before) => {
    expect(reports(program(begins, ends, before))).toEqual([]);
  });

  it.each([
    ['rows.length > 0', 'rows.length > 5', ''],
    ['rows.length > 0', 'order.lines.length > 0', ''],
    ['order.total > 100', 'order.total > 200', ''],
    ['isLarge(order)', 'isLarge(order.parent)', ''],
    ['found.length > 0', 'found.length > 1', GATHERED],
  ])('is not another one: %s, then %s', (begins, ends, before) => {
    expect(reports(program(begins, ends, before))).toEqual([
      expect.stringContaining('require-transaction-end'),
    ]);
  });
});

describe('a list that is filled in a loop', () => {
  const publish = (before: string): string => `
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['broker:9092'] }).producer({
  transactionalId: 't', idempotent: true, maxInFlightRequests: 1,
});
export async function publish(rows) {
  const found = [];
  for (const row of rows) found.push({ value: row.text });
  ${before}
  const transaction = await producer.transaction();
  try {
    if (found.length === 0) return;
    await transaction.send({ topic: 'found', messages: found });
  } catch (error) {
    await transaction.abort().catch(() => undefined);
    throw error;
  }
  await transaction.commit();
}
`;

  it('may be empty', () => {
    expect(reports(publish(''))).toEqual([
      'require-transaction-end: const transaction = await producer.transaction();',
    ]);
  });

  it('is not empty where that was asked', () => {
    expect(reports(publish('if (found.length === 0) return;'))).toEqual([]);
  });
});

describe('a method that is asked before the begin and before each end', () => {
  const program = (method: string): string => `${KAFKAJS}
    export async function run(m, o) {
      let tx;
      if (o.${method}()) tx = await producer.transaction();
      try {
        await (tx || producer).send(m);
      } catch (e) {
        if (o.${method}()) await undo(tx);
        throw e;
      }
      if (o.${method}()) await tx.commit();
    }`;

  itLeavesAlone(program, [['isTransactional']]);
  itReports('require-transaction-end', program, [['isRunning']]);
});
