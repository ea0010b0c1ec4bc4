import PQueue9, { TimeoutError } from 'p-queue';
import PQueue8 from 'p-queue8';
import { describe, expect, it } from 'vitest';
import { RESEND } from '../../../../harness/main-rules.ts';
import {
  FLOATING,
  harmOf,
  publisherWith,
  rulesWithDependencies,
  runWithFakeTimers,
  slowly,
} from './real-package.ts';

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
    expect(
      rulesWithDependencies(publisherWith(`${IMPORT} ${setUp}`, work), { 'p-queue': `^${release}` }),
    ).toEqual(rules);
  });

  // Version 6 is not installed. Its `add()` compares both timeouts only with undefined.
  it.each([
    ['new PQueue({ concurrency: 1, timeout: 0 })', SEND],
    [TIMED_QUEUE, sendWith('{ timeout: undefined }')],
  ])('6: keeps a deadline with %s, then %s', (queue, work) => {
    const code = publisherWith(`${IMPORT} const queue = ${queue};`, work);

    expect(rulesWithDependencies(code, { 'p-queue': '^6' })).toEqual([FLOATING]);
  });

  it.each([
    ['7.3.0', [FLOATING]],
    ['7.3.3', []],
    ['^7.0.0', []],
  ])("%s: judges a task that tries to lift the queue's timeout", (release, rules) => {
    const code = publisherWith(`${IMPORT} const queue = ${TIMED_QUEUE};`, sendWith('{ timeout: undefined }'));

    expect(rulesWithDependencies(code, { 'p-queue': release })).toEqual(rules);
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
    const server = `${publisherWith(`${IMPORT} import express from 'express'; ${setUp}`, 'await tx.send(record);').replace('export ', '')}
      express().post('/', async (request, response) => { await queue.add(() => publish(request.body)); response.end(); });`;

    await runWithFakeTimers(`${setUp} await Promise.allSettled([queue.add(publish), queue.add(publish)]);`, {
      PQueue: PQueue9,
      publish,
    });

    expect(running.includes(2)).toBe(overlaps);
    expect(rulesWithDependencies(server, { 'p-queue': '^9' })).toEqual(
      overlaps ? ['no-concurrent-transactions'] : [],
    );
  });

  it('knownFalse: a timeout frees the slot although a listener has exited by then', () => {
    const setUp = `const queue = new PQueue({ concurrency: 1, timeout: 50 }); queue.on('error', () => process.exit(1));`;
    const server = `${publisherWith(`${IMPORT} import express from 'express'; ${setUp}`, 'await tx.send(record);').replace('export ', '')}
      express().post('/', async (request, response) => { await queue.add(() => publish(request.body)); response.end(); });`;

    expect(rulesWithDependencies(server, { 'p-queue': '^9' })).toEqual(['no-concurrent-transactions']);
  });

  it('knownFalse: a timeout frees the slot although its handler exits', () => {
    const setUp = `${IMPORT} import express from 'express'; const queue = ${TIMED_QUEUE};`;
    const server = `${publisherWith(setUp, 'await tx.send(record);').replace('export ', '')}
      express().post('/', async (request) => {
        try { await queue.add(() => publish(request.body)); } catch { process.exit(1); }
      });`;

    expect(rulesWithDependencies(server, { 'p-queue': '^9' })).toEqual(['no-concurrent-transactions']);
  });

  it('accepts sends in turn whose timeout ends the transaction', () => {
    const setUp = `${IMPORT} const queue = new PQueue({ concurrency: 1, timeout: 50 });`;
    const work = 'await Promise.all(record.parts.map((part) => queue.add(() => tx.send(part))));';

    expect(rulesWithDependencies(publisherWith(setUp, work), { 'p-queue': '^9' })).toEqual([]);
  });

  it('knownMiss: a timeout is not seen if the function that assigns it is analysed later', () => {
    const code = `${publisherWith(`${IMPORT} const queue = new PQueue({ concurrency: 1 });`, RETRY)}
      export function setDeadline(milliseconds) { queue.timeout = milliseconds; }`;

    expect(rulesWithDependencies(code, { 'p-queue': '^9' })).toEqual([]);
  });
});
