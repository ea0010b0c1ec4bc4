/* A report on a producer of unknown origin must hold for every client and factory that it may come from. */
import { describe, expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { rulesIn } from '../../../../harness/lint.ts';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';
import { project } from '../../../../harness/temporary-project.ts';

it('accepts an abort that depends on isActive(), which kafkajs clears at the commit', () => {
  const guarded = (test: string): string => `export async function publish(producer, messages) {
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); await tx.commit(); }
  catch (error) { if (${test}) await tx.abort().catch(console.error); throw error; }
}`;

  expect(rulesIn(guarded('tx.isActive()'))).toEqual([]);
  expect(rulesIn(guarded('tx'))).toEqual(['no-abort-after-commit']);
});

it.each([
  ['await pool.destroy(producer);', []],
  ['await discard({ producer, error });', []],
  ['await discard(messages);', ['require-transaction-end']],
  ['producer.logger().error(error);', ['require-transaction-end']],
])('leaves a transaction to unknown code only if that is given the producer: %s', (handling, rules) => {
  const code = `import { discard, pool } from '@acme/producers';
export async function publish(messages) {
  const producer = await pool.acquire();
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); }
  catch (error) { ${handling} throw error; }
  await tx.commit();
}`;

  expect(rulesIn(code)).toEqual(rules);
});

it.each(["kafka.producer({ transactionalId: 't' })", 'create(options)'])(
  'takes `%s` after a failure for a new producer',
  (creation) => {
    const pump = (recovery: string): string => `export function createPump({ kafka, create, options }) {
  let producer = ${creation};
  return async (batches) => {
    for (const messages of batches) {
      const tx = await producer.transaction();
      try { await tx.send({ topic: 't', messages }); await tx.commit(); }
      catch (error) { ${recovery} }
    }
  };
}`;

    expect(rulesIn(pump(`await producer.disconnect(); producer = ${creation};`))).toEqual([]);
    expect(rulesIn(pump('console.error(error);'))).toContain('require-application-recoverable-path');
  },
);

it('recognises a call that only an error of the client leads to', () => {
  const code = `export async function publish(producer, record) {
  await producer.beginTransaction();
  await producer.send(record).catch((error) => {
    if (error.name !== 'TimeoutException') throw error;
    return producer.send(record);
  });
  await producer.commitTransaction();
}`;

  expect(rulesIn(code)).toContain('no-transactional-send-retry');
  expect(rulesIn(code)).not.toContain('no-commit-after-failed-send');
});

function rulesWith(dependencies: Readonly<Record<string, string>>, code: string): string[] {
  const manifest = { dependencies, devDependencies: { eslint: '9' } };
  return new TestProject({ 'package.json': JSON.stringify(manifest), 'a.js': code }).lint('a.js');
}

const [NONE, CLIENT, OTHER] = [{}, { kafkajs: '2', stompit: '1' }, { stompit: '1' }];

describe('a transaction whose record is in a variable', () => {
  const resend = (receiver: string, args = 'record', end = 'commit()'): string =>
    `export async function publish(record) {
  const tx = await ${receiver}.transaction();
  await tx.send(${args}).catch(() => tx.send(${args}));
  await tx.${end};
}`;
  const PLATFORMATIC = { '@platformatic/kafka': '2' };
  const BEGUN = resend('link').replace('transaction', 'beginTransaction');

  it.each([
    ['no dependencies', NONE, resend('link')],
    ['a client, on a producer', CLIENT, resend('this.orderProducer')],
    ['a client, on any receiver', CLIENT, resend('session')],
    ['Platformatic', PLATFORMATIC, BEGUN],
    ['two clients, on a producer', { ...CLIENT, 'node-rdkafka': '3' }, resend('producer')],
  ])('is checked in a package with %s', (_, dependencies, code) => {
    expect(rulesWith(dependencies, code)).toContain('no-transactional-send-retry');
  });

  it.each([
    ['the package has only other dependencies', OTHER, resend('producer')],
    ['it sends a STOMP frame', CLIENT, resend('session', "{ destination: '/queue/a' }")],
    ['it sends from an account', CLIENT, resend('contract.methods', '{ from: record }')],
    ['Platformatic is not the only client', { ...CLIENT, ...PLATFORMATIC }, BEGUN],
    ['it sends to a destination', NONE, resend('producer', "'/queue/a', record")],
    ['it is rolled back', CLIENT, resend('producer', 'record', 'commit().catch(() => tx.rollback())')],
    ['it never ends', NONE, resend('link', 'record', 'wait()')],
    ['it comes from another class', NONE, `import { Bus } from 'bus'; ${resend('new Bus()')}`],
  ])('is left alone if %s', (_, dependencies, code) => {
    expect(rulesWith(dependencies, code)).toEqual([]);
  });
});

describe('an error that only Kafka has', () => {
  const abortTwice = (call: string, test: string): string =>
    `export async function cancel(handle) { try { await ${call}; } catch (error) { if (${test}) await ${call}; else throw error; } }`;

  it.each([
    abortTwice('handle.abortTransaction()', "error.code === 'TRANSACTION_ABORTABLE'"),
    abortTwice('handle.abort()', 'error instanceof TransactionAbortableException'),
    abortTwice('handle.abort()', "error.type === 'INVALID_TXN_STATE'"),
    `const isBusy = (error) => error.type === 'INVALID_TXN_STATE'; ${abortTwice('handle.abort()', 'isBusy(error)')}`,
    `const AGAIN = ['INVALID_TXN_STATE']; ${abortTwice('handle.abort()', 'AGAIN.includes(error.type)')}`,
    "export const cancel = (t) => t.abort().catch((error) => { if (error.type !== 'INVALID_TXN_STATE') throw error; return t.abort(); });",
  ])('identifies the receiver of an abort: %s', (code) => {
    expect(rulesWith(OTHER, code)).toContain('no-abortable-handling-around-abort');
  });

  it.each([
    abortTwice('handle.abort()', "error.code === 'REQUEST_TIMED_OUT'"),
    abortTwice('handle.abort()', "error.name === 'TimeoutException'"),
    `export async function save(store) {
      try { await publish(); } catch (error) {
        await store.abort().catch(() => store.abort());
        if (error.type === 'PRODUCER_FENCED') process.exit(1);
      }
    }`,
    `export async function save(session) {
      try { await publish(); await session.commitTransaction(); } catch (error) {
        await session.abortTransaction().catch(() => session.abortTransaction());
        if (error.type === 'PRODUCER_FENCED') process.exit(1);
      }
    }`,
  ])('is not what the handler of this call tests for: %s', (code) => {
    expect(rulesWith(CLIENT, code)).toEqual([]);
  });
});

describe.each([
  [
    'a variable',
    'producer',
    (body: string) =>
      `let producer; export async function open() { producer = create(); } export async function ${body}`,
  ],
  [
    'a field',
    'this.producer',
    (body: string) => `export class Bus { open() { this.producer = create(); } async ${body} }`,
  ],
])('an inferred producer in %s', (_, producer, wrap) => {
  const publisher = (test: string): string =>
    wrap(`publish(record) {
  try {
    await ${producer}.beginTransaction(); await ${producer}.send(record); await ${producer}.commitTransaction();
  } catch (error) {
    if (${test}) { await ${producer}.close(); ${producer} = create(); await ${producer}.initTransactions(); }
    throw error;
  }
}`);

  it('is reported if only a listed error replaces it', () => {
    expect(rulesIn(publisher('error instanceof ProducerFencedException'))).toEqual([
      'require-application-recoverable-path',
    ]);
  });

  it('is accepted if every error replaces it', () => {
    expect(rulesIn(publisher('true'))).toEqual([]);
  });
});

it.each([
  ['!this.producer', []],
  ['this.producer == null', []],
  ['this.producer === null', []],
  ['!this.other', ['require-transaction-end']],
])('knows that an inferred producer exists after it has failed: `if (%s) return`', async (test, kinds) => {
  const code = `export const methods = {
  async close() { if (${test}) return; await this.producer.disconnect().finally(() => { this.producer = null; }); },
  async publish(record) {
    try {
      this.producer = this.kafka.producer();
      const tx = await this.producer.transaction();
      await tx.send(record);
      await tx.commit();
    } catch (error) { await this.close(); throw error; }
  },
};`;
  const { reports, notes } = await checked(project({ 'a.js': code }));

  expect([...reports.map(({ rule }) => rule), ...notes.map(({ kind }) => kind)]).toEqual(kinds);
});

it('a producer of an unknown fork is recognised by its sends', () => {
  const text = `${KAFKA_MODULE.replace('kafkajs', 'kafkajs-next')}
    export async function publish(messages) {
      const tx = await producer.transaction();
      await tx.send({ topic: 't', messages }).catch(console.warn);
      await tx.commit();
    }`;

  expect(projectRulesIn(text)).toEqual(['no-commit-after-failed-send']);
});
