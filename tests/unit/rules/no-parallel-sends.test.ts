import * as parser from '@typescript-eslint/parser';
import { expect, it } from 'vitest';
import { noParallelSends } from '../../../src/rules/no-parallel-sends.ts';
import { TestProject } from '../../harness/linted-project.ts';
import { RuleTester } from '../../harness/rule-tester.ts';
import { confluent, kafkajs, platformatic } from '../../harness/client-preludes.ts';

/** The body starts on line 5. */
const publishing = (body: string, begin = 'transaction'): string => `
export async function publish(records, a, b, c, tools) {
  const tx = await producer.${begin}();
  try {
    ${body}
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
  await tx.commit();
}`;

const mapped = (callback: string): string => `await Promise.all(records.map(${callback}));`;
const PARALLEL = mapped('(record) => tx.send(record)');
const LOOP = 'for (const record of records) {\n      await tx.send(record);\n    }';

const valid = (name: string, body: string, imports = '') => ({
  name,
  code: kafkajs(imports + publishing(body)),
});

const invalid = (name: string, body: string, suggested?: string) => ({
  ...valid(name, body),
  errors: [
    {
      messageId: 'parallel',
      message:
        'kafkajs can lose or duplicate records when sends of one transaction overlap. Await each `send()` before you start the next.',
      line: 5,
      suggestions:
        suggested === undefined
          ? []
          : [
              {
                messageId: 'inTurn',
                desc: 'Await each send before the next. If other code changes the list while the loop waits, records can be lost or duplicated.',
                output: kafkajs(publishing(suggested)),
              },
            ],
    },
  ],
});

new RuleTester({ languageOptions: { parser } }).run('no-parallel-sends', noParallelSends, {
  valid: [
    { name: 'a client on librdkafka', code: confluent(publishing(PARALLEL)) },
    {
      name: 'an unknown client',
      code: publishing(mapped(`(messages) => tx.send({ topic: 'orders', messages })`)),
    },
    valid('a loop', LOOP),
    valid('plain sends', mapped('(record) => producer.send(record)')),
    valid('one send beside other work', 'await Promise.all([tx.send(a), tools.save(a)]); await tx.send(b);'),
    valid('a list of one', 'await Promise.all([a].map((record) => tx.send(record)));'),
    valid('either of two sends', 'await (c ? tx.send(a) : tx.send(b)); await tx.send(c);'),
    valid('an optional send', 'let sent; if (c) sent = tx.send(a); await sent; await tx.send(b);'),
    valid(
      'a send with a time-out',
      'for (const one of records) await Promise.race([tx.send(one), tools.timeout()]);',
    ),
    valid(
      'a loop that awaits the previous send',
      'let last; for (const one of records) { await last; last = tx.send(one); } await last;',
    ),
    valid(
      'a chain',
      'await records.reduce((last, one) => last.then(() => tx.send(one)), Promise.resolve());',
    ),
    valid(
      'an async reducer',
      'await records.reduce(async (last, one) => { await last; await tx.send(one); }, Promise.resolve());',
    ),
    valid(
      'a promise queue',
      `let tail = Promise.resolve(); ${mapped('async (one) => { const sent = tail.then(() => tx.send(one)); tail = sent.catch(() => {}); await sent; }')}`,
    ),
    valid(
      'a lock',
      mapped(
        'async (one) => { const release = await tools.lock(); try { await tx.send(one); } finally { release(); } }',
      ),
    ),
    valid('an unknown wrapper', mapped('(one) => tools.enqueue(() => tx.send(one))')),
    valid(
      'a limiter',
      `const limit = pLimit(1); ${mapped('(one) => limit(() => tx.send(one))')}`,
      `import pLimit from 'p-limit';`,
    ),
    valid('floating sends, which another rule reports', 'records.forEach((record) => tx.send(record));'),
  ],
  invalid: [
    {
      name: 'Platformatic 1',
      code: platformatic(publishing(`tools.results = ${PARALLEL}`, 'beginTransaction')),
      errors: [{ messageId: 'parallelBefore', line: 5 }],
    },
    invalid('map', PARALLEL, LOOP),
    invalid('a typed parameter', mapped('async (record: Order) => await tx.send(record)'), LOOP),
    invalid('a returned send', mapped('(record) => { return tx.send(record); }'), LOOP),
    invalid(
      'a send after other work',
      mapped('async ({ id }) => { await tx.send(await tools.load(id)); }'),
      'for (const { id } of records) { await tx.send(await tools.load(id)); }',
    ),
    invalid(
      'two sends for each item',
      mapped('async (one) => { await tx.send(one); await tx.send(a); }'),
      'for (const one of records) { await tx.send(one); await tx.send(a); }',
    ),
    invalid(
      'an array of sends, once',
      'await Promise.all([tx.send(a), tx.send(b), tx.send(c)]);',
      'await tx.send(a);\n    await tx.send(b);\n    await tx.send(c);',
    ),
    invalid('a helper', `const send = async (one) => { await tx.send(one); }; ${mapped('send')}`),
    invalid(
      'collected promises',
      'const all = []; for (const one of records) all.push(tx.send(one)); await Promise.all(all);',
    ),
    invalid(
      'a send that is awaited later',
      'const first = tx.send(a); await Promise.all([first, tx.send(b)]);',
    ),
    invalid('a result that is used', `tools.results = ${PARALLEL}`),
    // No fix writes a loop with an index.
    invalid('an index', mapped('(one, key) => tx.send({ ...one, key })')),
    invalid('an early return', mapped('async (one) => { if (one.skip) return; await tx.send(one); }')),
    invalid('a comment that would be lost', mapped('/* all */ (one) => tx.send(one)')),
    invalid('a parameter with the name of the list', mapped('(records) => tx.send(records)')),
    invalid('a parameter with a default', mapped('(one = a) => tx.send(one)')),
    invalid(
      'a parameter that is assigned',
      mapped('async (one) => { one = one.record; await tx.send(one); }'),
    ),
  ],
});

it.each([
  [undefined, undefined, true],
  ['^1.35.0', undefined, true],
  ['~2.2.3', undefined, true],
  ['^2.0.0', '2.2.3', true],
  ['^2.0.0', undefined, false],
  ['2.4.0', undefined, false],
  ['latest', undefined, false],
  ['catalog:', undefined, true],
  ['>=1.30.0 <2', undefined, true],
  ['catalog:', '2.15.0', false],
  ['*', '2.15.0', false],
])('with Platformatic declared as %s and installed as %s, reports: %s', (range, version, isReported) => {
  const project = new TestProject({
    'package.json': JSON.stringify({ dependencies: { '@platformatic/kafka': range } }),
    ...(version && { 'node_modules/@platformatic/kafka/package.json': JSON.stringify({ version }) }),
    'orders.js': platformatic(publishing(PARALLEL, 'beginTransaction')),
  });
  const expected =
    '@platformatic/kafka before 2.4.0 loses records when sends of one transaction overlap. Await each `send()` before you start the next.';

  expect(project.messages('orders.js').map(({ message }) => message)).toEqual(isReported ? [expected] : []);
});
