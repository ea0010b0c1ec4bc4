/*
 * p-timeout, p-queue and close-with-grace. Each case runs the real package, and lints a program that uses it
 * in the same way. The rules must report exactly if the package does the harm.
 */
import assert from 'node:assert';
import { spawnSync } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import { compileFunction } from 'node:vm';
import PQueue9, { TimeoutError } from 'p-queue';
import PQueue8 from 'p-queue8';
import pTimeout7 from 'p-timeout';
import pTimeout4 from 'p-timeout4';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { RESEND } from '../../../../harness/main-rules.js';
import { TestProject } from '../../../../harness/linted-project.js';
import { KAFKAJS } from '../../../../harness/twins.js';

const FLOATING = 'no-floating-transaction-call';

const lint = (code: string, dependencies: Record<string, string>): string[] =>
  new TestProject({
    'package.json': JSON.stringify({ dependencies: { kafkajs: '2', ...dependencies } }),
    'main.js': code,
  }).lint('main.js');

const publisher = (setUp: string, work: string): string => `${KAFKAJS} ${setUp}
const producer = make();
await producer.connect();
export async function publish(record) {
  try {
    const tx = await producer.transaction();
    ${work}
    await tx.commit();
  } catch (error) {
    process.exit(1);
  }
}`;

/** Runs the body of an asynchronous function with these variables, until all timers have fired. */
async function run(body: string, scope: Record<string, unknown>): Promise<void> {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const start = compileFunction(`return (async () => { ${body} })().catch(() => {});`, Object.keys(scope));
  const finished: unknown = Reflect.apply(start, undefined, Object.values(scope));
  await setImmediate();
  await vi.runAllTimersAsync();
  await finished;
}

const slowly = (): Promise<unknown> => new Promise((resolve) => setTimeout(resolve, 1000));

/** The rules for what the code really does while its first send is slow. */
async function harmOf(code: string, library: Record<string, unknown>): Promise<string[]> {
  const harm = new Set<string>();
  let pending = 0;
  const tx = {
    async send() {
      if (pending++ > 0) harm.add(RESEND);
      await slowly();
      pending--;
      return [];
    },
    commit: () => pending > 0 && harm.add(FLOATING),
  };
  await run(`${code} tx.commit();`, { ...library, tx, record: {} });
  return [...harm];
}

describe('p-timeout', () => {
  const RELEASES = { 4: pTimeout4, 7: pTimeout7 };

  it.each([
    [4, 'await pTimeout(tx.send(record), 50);', []],
    [4, "await pTimeout(tx.send(record), 50, 'Too slow');", []],
    [4, 'await pTimeout(tx.send(record), 50, () => tx.send(record));', [RESEND]],
    [4, 'await pTimeout(tx.send(record), 50, function () { return null; });', [FLOATING]],
    [4, "await pTimeout(tx.send(record), 50, () => { throw new Error('Too slow'); });", []],
    [4, "await pTimeout(tx.send(record), 50, () => { assert.fail('Too slow'); });", []],
    [4, "await pTimeout(tx.send(record), 50, () => { assert.strict.fail('Too slow'); });", []],
    [4, 'await pTimeout(tx.send(record), 50, () => { assert.ok(record); });', [FLOATING]],
    ...(['RangeError', 'TypeError'] as const).map((type) => [
      4,
      `await pTimeout(tx.send(record), 50, new ${type}()).catch((error) => { if (error instanceof RangeError) return tx.send(record); throw error; });`,
      type === 'RangeError' ? [RESEND] : [],
    ]),
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50 });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50, message: `Too slow: ${record.topic}` });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50, message: false });', [FLOATING]],
    [7, 'await pTimeout(tx.send(record), { milliseconds: Infinity, message: false });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: Number.POSITIVE_INFINITY, message: false });', []],
    [7, 'await pTimeout(tx.send(record), { milliseconds: 50, fallback: () => [] });', [FLOATING]],
    [
      7,
      'await pTimeout(tx.send(record), { milliseconds: 50 }).catch((error) => { if (error.name !== "TimeoutError") throw error; });',
      [FLOATING],
    ],
    [
      7,
      'if (!(await pTimeout(tx.send(record), { milliseconds: 50, message: false }))) throw new Error();',
      [],
    ],
    [
      7,
      'const sent = tx.send(record); await pTimeout(sent, { milliseconds: 50, message: false }); await sent;',
      [],
    ],
    [
      7,
      'const sent = tx.send(record); await pTimeout(sent, { milliseconds: 50, message: false }); await pTimeout(sent, { milliseconds: 500 });',
      [],
    ],
  ] as [4 | 7, string, string[]][])('%i: %s', async (release, work, rules) => {
    const imports = "import assert from 'node:assert'; import pTimeout from 'p-timeout';";

    expect(await harmOf(work, { assert, pTimeout: RELEASES[release] })).toEqual(rules);
    expect(lint(publisher(imports, work), { 'p-timeout': `^${release}` })).toEqual(rules);
  });

  it.each([
    ["throw new Error('Too slow');", []],
    ["console.warn('Too slow');", [FLOATING]],
  ])('reads an imported function that the fallback calls: %s', (body, rules) => {
    const project = new TestProject({
      'deadline.js': `export function expire() { ${body} }`,
      'main.js': publisher(
        "import pTimeout from 'p-timeout'; import { expire } from './deadline.js';",
        'await pTimeout(tx.send(record), { milliseconds: 50, fallback() { expire(); } });',
      ),
    });

    expect(project.lint('main.js')).toEqual(rules);
  });

  it.each([
    'config.timeout',
    'Number(process.env.TIMEOUT), config.message',
    '{ ...config, milliseconds: 50 }',
    '{ milliseconds: 50, fallback: config.fail }',
    "{ milliseconds: 50, fallback: () => config.fail('Too slow') }",
  ])('is not assumed to resolve at its deadline with %s', (options) => {
    const imports = "import pTimeout from 'p-timeout'; import config from 'config';";

    expect(lint(publisher(imports, `await pTimeout(tx.send(record), ${options});`), {})).toEqual([]);
  });

  it('knownFalse: a chain that is made after the deadline is not seen to wait for the send', () => {
    const work = `const sent = tx.send(record);
      await pTimeout(sent, { milliseconds: 50, message: false });
      await sent.then(console.log);`;

    expect(lint(publisher("import pTimeout from 'p-timeout';", work), {})).toEqual([FLOATING]);
  });
});

describe('p-queue', () => {
  const RELEASES = { 8: PQueue8, 9: PQueue9 };
  const IMPORT = "import PQueue, { TimeoutError } from 'p-queue';";
  const SEND = 'await queue.add(() => tx.send(record));';
  const TIMED_QUEUE = 'new PQueue({ concurrency: 1, timeout: 50 })';
  const sendWith = (options: string): string => `await queue.add(() => tx.send(record), ${options});`;
  const RETRY = `try { ${SEND} } catch (error) { if (!(error instanceof TimeoutError)) throw error; await tx.send(record); }`;

  it.each([
    [9, 'new PQueue({ concurrency: 1 }); queue.timeout = 50', RETRY, [RESEND]],
    [9, 'new PQueue({ concurrency: 1 })', `queue.timeout = 50; ${RETRY}`, [RESEND]],
    [
      9,
      'new PQueue({ concurrency: 1 }); const other = new PQueue({ concurrency: 1 }); other.timeout = 50',
      RETRY,
      [],
    ],
    [9, 'new PQueue({ concurrency: 1, timeout: 50 }); queue.timeout = undefined', RETRY, []],
    [9, 'new PQueue({ concurrency: 1, timeout: 50 })', SEND, []],
    [8, 'new PQueue({ concurrency: 1, timeout: 50 })', SEND, [FLOATING]],
    [
      8,
      'new PQueue({ concurrency: 1 })',
      'await queue.add(() => tx.send(record), { timeout: 50 });',
      [FLOATING],
    ],
    [
      8,
      'new PQueue({ concurrency: 1 })',
      'await queue.add(() => tx.send(record), { ...record.options });',
      [],
    ],
    [
      8,
      'new PQueue({ concurrency: 1, timeout: 50 })',
      'await queue.add(async () => { await tx.send(record); });',
      [FLOATING],
    ],
    [8, 'new PQueue({ concurrency: 1, timeout: 50, throwOnTimeout: true })', SEND, []],
    [8, 'new PQueue({ concurrency: 1 }); queue.timeout = 50', SEND, [FLOATING]],
    ...['0', 'undefined', 'Infinity', 'Number.POSITIVE_INFINITY'].flatMap((none) => [
      [8, `new PQueue({ concurrency: 1, timeout: ${none} })`, SEND, []],
      [8, TIMED_QUEUE, sendWith(`{ timeout: ${none} }`), []],
    ]),
    [8, TIMED_QUEUE, sendWith('{ priority: 1 }'), [FLOATING]],
    [8, TIMED_QUEUE, sendWith('{ ...record.options }'), [FLOATING]],
    [8, 'new PQueue({ concurrency: 1, timeout: 0 })', sendWith('{ timeout: 50 }'), [FLOATING]],
    [9, TIMED_QUEUE, RETRY.replace(SEND, sendWith('{ timeout: undefined }')), []],
  ] as [8 | 9, string, string, string[]][])('%i: %s, then %s', async (release, queue, work, rules) => {
    const setUp = `const queue = ${queue};`;

    expect(await harmOf(`${setUp} ${work}`, { PQueue: RELEASES[release], TimeoutError })).toEqual(rules);
    expect(lint(publisher(`${IMPORT} ${setUp}`, work), { 'p-queue': `^${release}` })).toEqual(rules);
  });

  // Version 6 is not installed. Its `add()` compares both timeouts only with undefined.
  it.each([
    ['new PQueue({ concurrency: 1, timeout: 0 })', SEND],
    [TIMED_QUEUE, sendWith('{ timeout: undefined }')],
  ])('6: keeps a deadline with %s, then %s', (queue, work) => {
    const code = publisher(`${IMPORT} const queue = ${queue};`, work);

    expect(lint(code, { 'p-queue': '^6' })).toEqual([FLOATING]);
  });

  it.each([
    ['7.3.0', [FLOATING]],
    ['7.3.3', []],
    ['^7.0.0', []],
  ])("%s: judges a task that tries to lift the queue's timeout", (release, rules) => {
    const code = publisher(`${IMPORT} const queue = ${TIMED_QUEUE};`, sendWith('{ timeout: undefined }'));

    expect(lint(code, { 'p-queue': release })).toEqual(rules);
  });

  it.each([
    ["new PQueue({ concurrency: 1, timeout: typeof isDebug === 'boolean' ? Infinity : 50 })", true],
    ['new PQueue({ concurrency: 1 })', false],
    ['new PQueue({ concurrency: 1, timeout: 50 })', true],
    ['new PQueue({ concurrency: 1 }); queue.timeout = 50', true],
  ])('lets transactions overlap in %s: %s', async (queue, overlaps) => {
    const setUp = `const queue = ${queue};`;
    const running: number[] = [];
    let count = 0;
    async function publish(): Promise<void> {
      running.push(++count);
      await slowly();
      count--;
    }
    const server = `${publisher(`${IMPORT} import express from 'express'; ${setUp}`, 'await tx.send(record);').replace('export ', '')}
      express().post('/', async (request, response) => { await queue.add(() => publish(request.body)); response.end(); });`;

    await run(`${setUp} await Promise.allSettled([queue.add(publish), queue.add(publish)]);`, {
      PQueue: PQueue9,
      publish,
    });

    expect(running.includes(2)).toBe(overlaps);
    expect(lint(server, { 'p-queue': '^9' })).toEqual(overlaps ? ['no-concurrent-transactions'] : []);
  });

  it('knownFalse: a timeout frees the slot although a listener has exited by then', () => {
    const setUp = `const queue = new PQueue({ concurrency: 1, timeout: 50 }); queue.on('error', () => process.exit(1));`;
    const server = `${publisher(`${IMPORT} import express from 'express'; ${setUp}`, 'await tx.send(record);').replace('export ', '')}
      express().post('/', async (request, response) => { await queue.add(() => publish(request.body)); response.end(); });`;

    expect(lint(server, { 'p-queue': '^9' })).toEqual(['no-concurrent-transactions']);
  });

  it('knownFalse: a timeout frees the slot although its handler exits', () => {
    const setUp = `${IMPORT} import express from 'express'; const queue = ${TIMED_QUEUE};`;
    const server = `${publisher(setUp, 'await tx.send(record);').replace('export ', '')}
      express().post('/', async (request) => {
        try { await queue.add(() => publish(request.body)); } catch { process.exit(1); }
      });`;

    expect(lint(server, { 'p-queue': '^9' })).toEqual(['no-concurrent-transactions']);
  });

  it('accepts sends in turn whose timeout ends the transaction', () => {
    const setUp = `${IMPORT} const queue = new PQueue({ concurrency: 1, timeout: 50 });`;
    const work = 'await Promise.all(record.parts.map((part) => queue.add(() => tx.send(part))));';

    expect(lint(publisher(setUp, work), { 'p-queue': '^9' })).toEqual([]);
  });

  it('knownMiss: a timeout is not seen if the function that assigns it is analysed later', () => {
    const code = `${publisher(`${IMPORT} const queue = new PQueue({ concurrency: 1 });`, RETRY)}
      export function setDeadline(milliseconds) { queue.timeout = milliseconds; }`;

    expect(lint(code, { 'p-queue': '^9' })).toEqual([]);
  });
});

describe('close-with-grace', () => {
  const SET_UP = 'const shutdown = closeWithGrace(async () => { await producer.disconnect(); });';

  it.each([
    ['^2.5.0', 'await shutdown.close();', false],
    ['^2.5.0', 'const { close } = shutdown; const stop = () => close(); await stop();', false],
    ['^2.5.0', 'await Promise.resolve().then(() => shutdown.close());', false],
    ['^2.5.0', 'shutdown.close();', true],
    ['^2.5.0', 'await shutdown.close().catch(console.error);', false],
    ['^2.5.0', 'shutdown.close().catch(console.error);', true],
    ['^1.3.0', 'await shutdown.close();', true],
  ])('%s: the code after `%s` runs: %s', (range, stop, goesOn) => {
    const name = range.startsWith('^1') ? 'close-with-grace1' : 'close-with-grace';
    const script = `import closeWithGrace from '${name}';
      const producer = { disconnect: () => new Promise(setImmediate) }; ${SET_UP} ${stop} console.log('commit');`;
    const { stdout, status } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
    });
    const code = publisher(
      `import closeWithGrace from 'close-with-grace'; ${SET_UP}`,
      `try { await tx.send(record); } catch { ${stop} }`,
    );

    expect([status, stdout]).toEqual([0, goesOn ? 'commit\n' : '']);
    expect(lint(code, { 'close-with-grace': range })).toEqual(goesOn ? ['no-commit-after-failed-send'] : []);
  });
});
