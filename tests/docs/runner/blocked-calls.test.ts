// The printed runners for librdkafka, each in a process of its own, with a `sendOffsets` that blocks a thread
// of Node's pool. tests/system/broker/coordinator-restart.broker.ts makes the real clients do that.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { project } from '../../harness/temporary-project.ts';
import { printed } from './printed.ts';

const MOCKS = {
  confluent: `const createProducer = (id = ++producers) => ({
    connect: async () => {},
    disconnect: async () => console.log('close', id),
    transaction: async () => ({
      sendOffsets,
      commit: async () => console.log('commit', id),
      abort: async () => console.log('abort', id),
    }),
  });`,
  rdkafka: `const createProducer = (id = ++producers) => ({
    connect: callbackify(async () => {}),
    disconnect: callbackify(async () => console.log('close', id)),
    initTransactions: callbackify(async () => {}),
    beginTransaction: callbackify(async () => {}),
    sendOffsetsToTransaction: callbackify(sendOffsets),
    commitTransaction: callbackify(async () => console.log('commit', id)),
    abortTransaction: callbackify(async () => console.log('abort', id)),
  });`,
};

/** Opening a named pipe holds a thread until the pipe has a writer. Timers run a hundred times faster. */
const HEAD = `import { openSync } from 'node:fs';
  import { open } from 'node:fs/promises';
  import { callbackify } from 'node:util';
  import { createTransactionRunner } from './runner.mjs';

  const { setTimeout: setRealTimeout } = globalThis;
  globalThis.setTimeout = (callback, delay) => setRealTimeout(callback, delay / 100);

  let producers = 0;
  const sendOffsets = async ([offset]) => offset === 'blocks' && (await open('pipe')).close();
  const unblock = () => openSync('pipe', 'w');
  const send = (runner, offset) =>
    runner
      .run((transaction) => transaction.sendOffsets([offset]))
      .catch((error) => console.log(error.name, error.operation, error.outcome));`;

const FAILED = 'TransactionError sendOffsets aborted';

describe.skipIf(process.platform === 'win32').each(['confluent', 'rdkafka'] as const)('%s', (client) => {
  /** The lines that a program prints, and its exit code or signal. One that hangs ends with SIGKILL. */
  async function outcomeOf(main: string, options = '{}'): Promise<{ lines: string[]; end: unknown }> {
    const cwd = project({
      'runner.mjs': await printed(client, 'js'),
      'main.mjs': `${HEAD}
        ${MOCKS[client]}
        const runner = createTransactionRunner(createProducer, ${options});
        ${main}`,
    });
    execFileSync('mkfifo', [path.join(cwd, 'pipe')]);
    const child = spawn(process.execPath, ['main.mjs'], {
      cwd,
      env: { ...process.env, UV_THREADPOOL_SIZE: undefined },
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 15_000,
      killSignal: 'SIGKILL',
    });
    const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
    return { lines: output.trim().split('\n'), end: child.signalCode ?? child.exitCode };
  }

  it('fails a blocked call, goes on with a new producer, and closes the old one when it returns', async () => {
    const main = `await send(runner, 'blocks');
      await send(runner, 'returns');
      await runner.close();
      unblock();`;

    expect(await outcomeOf(main)).toEqual({
      lines: [FAILED, 'commit 2', 'close 2', 'abort 1', 'close 1'],
      end: 0,
    });
  });

  it('aborts the process before blocked calls use up the thread pool', async () => {
    const main = `for (let count = 0; count < 5; count++) {
        await send(runner, 'blocks');
        await (await open('main.mjs')).close();
      }`;

    expect(await outcomeOf(main)).toEqual({ lines: [FAILED, FAILED], end: 'SIGABRT' });
  });

  it.each(['process.exit(1);', "throw new Error('uncaught');"])(
    'ends a process that exits while a call is blocked: %s',
    async (exit) => {
      expect(await outcomeOf(`await send(runner, 'blocks'); ${exit}`)).toEqual({
        lines: [FAILED],
        end: 'SIGABRT',
      });
    },
  );

  it('ends a process that exits after its own timeout has cancelled a blocked call', async () => {
    expect(await outcomeOf(`await send(runner, 'blocks'); process.exit(1);`, '{ timeout: 10_000 }')).toEqual({
      lines: ['TimeoutError undefined undefined'],
      end: 'SIGABRT',
    });
  });

  it('ends a process that only closes its runner after a blocked call', async () => {
    expect(await outcomeOf(`await send(runner, 'blocks'); await runner.close();`)).toEqual({
      lines: [FAILED],
      end: 'SIGABRT',
    });
  });

  it('ends a process that exits before the runner has given up on a blocked call', async () => {
    const main = `send(runner, 'blocks'); setTimeout(() => process.exit(1), 10_000);`;

    expect((await outcomeOf(main)).end).toBe('SIGABRT');
  });

  it('keeps the exit code of a process that has just cancelled a healthy call', async () => {
    const main = `const stop = new AbortController();
      runner.run((transaction) => {
        transaction.sendOffsets(['returns']);
        stop.abort();
        process.exit(3);
      }, { signal: stop.signal });`;

    expect((await outcomeOf(main)).end).toBe(3);
  });

  it('keeps the exit code of a process whose call is only under way', async () => {
    const main = `await runner.run((transaction) => {
        transaction.sendOffsets(['returns']);
        process.exit(3);
      });`;

    expect((await outcomeOf(main)).end).toBe(3);
  });
});
