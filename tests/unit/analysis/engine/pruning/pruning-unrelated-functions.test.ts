/* Another function of the file changes no report and no fix, whichever comes first. */
import { describe, expect, it } from 'vitest';
import { analyse } from '../../../../../src/analysis/index.ts';
import { FIXABLE } from '../../../../harness/checked.ts';
import { offersOf } from '../../../../harness/offered.ts';
import { rulesIn } from '../../../../harness/lint.ts';
import { sourceOf } from '../../../../harness/source-of.ts';

const relay = (work: string): string => `export async function relay(port, source) {
  let isPaused = false;
  while (source.isOpen) {
    const rows = await source.poll();
    if (rows.length === 0) { isPaused = true; continue; }
    if (isPaused) { console.log('resumed'); isPaused = false; }
    await port.beginTransaction();
    try {
      ${work}
      await port.sendOffsetsToTransaction(source.offsets(), source.group);
      await port.commitTransaction();
    } catch (error) {
      if (error.name !== 'TransactionAbortableException') { await port.close(); throw error; }
      await port.abortTransaction();
      await source.rewind();
    }
  }
}`;
const times = (length: number, make: (n: number) => string): string =>
  Array.from({ length }, (_, n) => make(n)).join('\n');

const UNRELATED = {
  'is pruned': relay(
    `for (const row of rows) { ${times(12, (n) => `if (row.has${n}) await port.send({ topic: 't${n}', value: row.id });`)} }`,
  ),
  'reaches a limit': `${relay('await level70(port);')}
    const level0 = (port) => port.send({ topic: 't' });
    ${times(70, (n) => `const level${n + 1} = (port) => level${n}(port);`)}`,
  'reads `errors`': 'export const describe = (result) => result.errors.join();',
};

const deadCheck = (test: string): string => `import { Producer } from '@platformatic/kafka';
  const isFenced = (error) => error.apiId === 'PRODUCER_FENCED';
  export async function publish(options, messages) {
    const tx = await new Producer(options).beginTransaction();
    try { await tx.send({ messages }); await tx.commit(); }
    catch (error) { process.exit(${test} ? 2 : 1); }
  }`;

const MISTAKES = {
  'valid-operation-order': `import Kafka from 'node-rdkafka';
    export function start() {
      const producer = new Kafka.Producer({ 'transactional.id': 'a' });
      producer.connect({}, () => producer.beginTransaction(() => process.exit(1)));
    }`,
  'no-dead-error-check': deadCheck('isFenced(error)'),
  'require-matching-offsets': `import { Kafka } from 'kafkajs';
    const kafka = new Kafka({ brokers: ['b'] });
    const producer = kafka.producer({ transactionalId: 't' });
    await kafka.consumer({ groupId: 'g' }).run({
      async eachMessage({ message }) {
        const tx = await producer.transaction();
        await tx.send({ topic: 't', messages: [{ value: message.value }] });
        await tx.commit();
      },
    });`,
};

it('has a function that is pruned, and one that reaches a limit', () => {
  expect(analyse(sourceOf(UNRELATED['is pruned'])).prunedFunctions).toHaveLength(1);
  expect(analyse(sourceOf(UNRELATED['reaches a limit'])).complete).toBe(false);
});

describe.each(Object.entries(UNRELATED))('before and after a function that %s', (_, other) => {
  const inBothOrders = (code: string): string[] => [`${code}\n${other}`, `${other}\n${code}`];

  it.each(Object.entries(MISTAKES))('%s reports', (rule, code) => {
    const apart = [...rulesIn(code), ...rulesIn(other)].sort();

    expect(apart).toContain(rule);
    for (const both of inBothOrders(code)) expect(rulesIn(both).sort()).toEqual(apart);
  });

  it('a second abort has its autofix', () => {
    for (const both of inBothOrders(FIXABLE)) {
      expect(offersOf(both, 'app.js', /around-abort/)[0]?.summary).toBe('autofix');
    }
  });
});

it("accepts a test that a helper's search through nested errors may reach", () => {
  const search =
    'function* nested(error) { for (const inner of error.errors) yield* nested(inner); yield error; }';

  expect(rulesIn(`${deadCheck('isFenced(error) || [...nested(error)].some(isFenced)')} ${search}`)).toEqual(
    [],
  );
});
