import { describe, expect, it } from 'vitest';
import { invoked, type Invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const PRODUCER = `const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });`;

/** The handler's last statement is on line 10. */
const program = (handler: string, producer = PRODUCER): string => `import { Kafka } from 'kafkajs';
import { notify, isHarmless, other } from 'acme';
${producer}
export async function publish(value, hooks) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages: [{ value }] });
  } catch (error) {
    await tx.abort().catch(console.warn);
    ${handler} return;
  }
  await tx.commit();
}
`;
const SWALLOWING = program('');

const explained = (text: string, target = 'orders.js', ...options: string[]): Promise<Invoked> =>
  invoked(
    ['explain', target, ...options],
    project({ 'package.json': '{"dependencies":{"kafkajs":"2"}}', [target.replace(/(:\d+)+$/, '')]: text }),
  );

describe('stops', () => {
  it('names the unknown code that receives an error', async () => {
    expect(await explained(program('other(error);'), 'orders.js:7')).toEqual({
      code: 0,
      err: '',
      out: `orders.js:5  Transaction in \`publish\`
  Client: kafkajs (the producer is made at orders.js:3)
  Entry point: orders.js:4, a function whose callers are unknown, so it is not known to run again or to overlap
  Reports: none
  Not followed further:
    orders.js:5  errors of send, commit: the producer is left unusable, and it is not known whether the callers use it again
    orders.js:10  errors of send: passed to \`other\`, which is unknown code

Configuration: the defaults.
`,
    });
  });

  it.each([
    ['if (isHarmless(error.code)) return; throw error;', /:10 .*depends on a test of the error/],
    ['hooks.onFailure();', /:10 .*depends on `hooks.onFailure`, which is unknown code/],
    ['notify(producer);', /:10 .*the producer or its transaction is passed to `notify`/],
    ['return false;', /returns a value that may tell its caller/],
    ['throw error;', /:5 .*not known whether the callers use it again/],
    [
      'await publish(other, hooks);',
      /:10 .*the path ends at `publish`, because recursion is followed only once/,
    ],
    ['const none = null; none.close();', /:10 .*a value that seems to be null or undefined/],
    ['await tx.commit();', /:10 .*the client refuses this call/],
  ])('explains %s', async (handler, reason) => {
    expect((await explained(program(handler))).out).toMatch(reason);
  });

  it.each([
    ['notify(tx);', ':5  the transaction: passed to `notify`, which is unknown code'],
    ['return tx;', ':5  the transaction: still open when the function returns'],
  ])('explains a transaction after %s', async (statement, reason) => {
    const text = program('').replace(/\n {2}try[^]*/, ` ${statement}\n}`);
    expect((await explained(text)).out).toContain(reason);
  });

  it('says when nothing has stopped the analysis', async () => {
    const text = program('process.exit(1);').replace('tx.commit()', '$&.catch(() => process.exit(1))');
    expect((await explained(text)).out).toContain('Nothing stopped the analysis');
  });

  it('names a producer that the next call is not seen to get', async () => {
    const text =
      `${program('throw error;', "import type { Producer } from 'kafkajs'; import express from 'express';")}
  express().post('/', publish);`.replace('const tx', 'const producer: Producer = await other(); $&');
    expect((await explained(text, 'orders.ts')).out).toContain('the next call was not seen to begin');
  });

  it('gives the same reason in the map', async () => {
    const text = program('if (isHarmless(error.code)) return; throw error;');
    const { out } = await invoked(['map', '--json', 'a.js'], project({ 'a.js': text }));
    expect(out).toMatch(/"reason": "error-test",\s+"words": "depends on a test of the error"/);
    expect(out).not.toContain('depends on unknown code');
  });
});

describe('the client', () => {
  const modules = { acme: { client: 'kafkajs', exports: { other: { is: 'producer' } } } };

  it.each([
    [
      'from a declared type',
      `import type { Producer } from 'kafkajs'; declare const producer: Producer;`,
      {},
    ],
    ['inferred from the calls', 'const producer = other;', {}],
    ["the `modules` setting describes 'acme'", 'const producer = other;', { modules }],
  ])('is %s', async (evidence, producer, settings) => {
    const text = program('throw error;', producer);
    const { out, err } = await explained(text, 'orders.ts', '--settings', JSON.stringify(settings));
    expect(out + err).toContain(`(${evidence}`);
  });
});

describe('rules that are off', () => {
  const exiting = (start: string, body: string): string => `${start}
export async function publish(record, offsets) {
  try { ${body} } catch { process.exit(1); }
}`;
  const java = (offsets: string): string =>
    exiting(
      "import { producer, consumer } from 'acme';",
      `await producer.beginTransaction(); await producer.send(record); ${offsets} await producer.commitTransaction();`,
    );
  const rulesAfter = (cause: string, out: string): string[] | undefined =>
    new RegExp(`${cause}: (.*)`).exec(out)?.[1]?.split(', ');

  it("are named for the Java client's API", async () => {
    const { out } = await explained(java(''));
    const rules = rulesAfter('the client was only inferred', out);

    expect(out).toContain('  Rules that are off, or check less:\n');
    expect(rules).toEqual(expect.arrayContaining(['no-dead-error-check', 'valid-transaction-call']));
    expect(rules).not.toContain('no-concurrent-transactions');
    expect(out).not.toMatch(/Nothing stopped|no consumer/);
  });

  it("are named for a producer that only has kafkajs's methods", async () => {
    const body = 'const tx = await producer.transaction(); await tx.send(record); await tx.commit();';
    const { out } = await explained(exiting("import { producer } from 'acme';", body));

    expect(rulesAfter('the client was only inferred', out)).toEqual([
      'no-operation-outside-transaction',
      'no-dead-error-check',
      'valid-transaction-call',
      'valid-transactional-producer',
      'no-concurrent-transactions',
      'no-parallel-sends',
      'valid-operation-order',
      'no-consumer-auto-commit',
    ]);
    expect(out).not.toContain('Nothing stopped');
  });

  it.each([
    ['', ['no-consumer-auto-commit', 'require-rewind-after-abort', 'require-matching-offsets']],
    ["new Kafka({ brokers: ['b'] }).consumer({ groupId: 'g' });", undefined],
  ])('are named if offsets are sent and no consumer is recognised: %s', async (consumer, expected) => {
    const start = `import { Kafka } from 'kafkajs'; ${PRODUCER} ${consumer}`;
    const body = 'const tx = await producer.transaction(); await tx.sendOffsets(offsets); await tx.commit();';
    const { out } = await explained(exiting(start, body));

    expect(rulesAfter('no consumer was recognised', out)).toEqual(expected);
    expect(out.includes('Nothing stopped')).toBe(expected === undefined);
  });

  it('do not include those for the consumer if one is polled', async () => {
    const { out } = await explained(
      java('await producer.sendOffsetsToTransaction(await consumer.poll(100));'),
    );

    expect(out).not.toContain('no consumer');
  });
});

describe('reports', () => {
  it('are listed, and set the exit code', async () => {
    const { code, out } = await explained(SWALLOWING);
    expect(out).toMatch(/ {2}Reports:\n {4}orders.js:\d+:\d+ {2}require-application-recoverable-path/);
    expect(code).toBe(1);
  });

  it('do not count if a comment suppresses them', async () => {
    const { code, out } = await explained(`/* eslint-disable */ ${SWALLOWING}`);
    expect(out).toContain('(suppressed by a comment)');
    expect(code).toBe(0);
  });

  it('are left out with their transaction if it does not concern the line', async () => {
    expect(await explained(SWALLOWING, 'orders.js:2:1')).toMatchObject({
      code: 0,
      out: 'No transaction concerns orders.js:2. See line 5.\n\nConfiguration: the defaults.\n',
    });
  });
});

describe('a file', () => {
  it('is said not to be analysed', async () => {
    const { out } = await explained(SWALLOWING, 'orders.test.js');
    expect(out).toContain('orders.test.js is not analysed, because it is a test file');
  });

  it('has its untraced begins and unresolved imports listed', async () => {
    const { out } = await explained(`import { producer } from './gone.js';\nawait producer.transaction();`);
    expect(out).toContain('Calls not traced to a client:\n  orders.js:2:7  `producer.transaction()`');
    expect(out).toContain("Imports not followed:\n  './gone.js': no file was found for it");
  });

  it('has its limits listed', async () => {
    const chain = Array.from({ length: 80 }, (_, n) => `async function f${n}(tx) { await f${n + 1}(tx); }`);
    const text = `${program('throw error;').replace('await tx.commit()', 'await f0(tx)')}${chain.join('\n')}
async function f80(tx) { await tx.commit(); }`;
    const { out } = await explained(text);
    expect(out).toMatch(/Limits reached:\n.*the depth of calls/);
    expect(out).not.toContain('Nothing stopped');
  });

  it('is lowered with --ir', async () => {
    expect((await explained(SWALLOWING, 'orders.js', '--ir')).out).toMatch(/Lowered functions:\n[^]*publish/);
  });

  it('cannot drive the terminal', async () => {
    const { out } = await explained(program("hooks['\u001B[2J'](error);"), 'orders.js', '--ir');
    expect(out).toContain("`hooks['\\u001B[2J']`");
    expect(out).not.toContain('\u001B');
  });
});

it.each([
  [[], 'Name one file'],
  [['a.js', 'broken.js'], 'Name one file'],
  [['gone.js:3'], "There is no file 'gone.js'."],
  [['.'], "'.' is not a file."],
  [['a.js:0'], 'a.js has no line 0'],
  [['a.js:2'], 'a.js has no line 2: its lines are 1 to 1.'],
  [['broken.js'], 'Parsing error'],
])('rejects %j', async (args, message) => {
  const { code, out, err } = await invoked(
    ['explain', ...args],
    project({ 'a.js': ';\n', 'broken.js': '(' }),
  );
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(message);
});
