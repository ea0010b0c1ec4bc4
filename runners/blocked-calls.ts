// Printed with the adapters of the clients that use librdkafka.

import type { Calls, Runner } from './core.js';

/** A call that is this many milliseconds past its own timeout is blocked. */
const GRACE = 15_000;

/** A healthy call takes a few milliseconds. One that has taken this many may be blocked. */
const SLOW = 1000;

/** The transactions whose `sendOffsets` is slow, and has not returned. Each holds a thread of Node's pool. */
const slowCalls = new Set<Calls>();

const countAbandoned = (): number => [...slowCalls].filter(({ deadline }) => deadline.isCancelled()).length;

/** Node.js joins its threads when it exits, even in `process.exit()`. `process.abort()` does not. */
function abortProcess(): never {
  console.error('librdkafka is blocked in sending offsets, so the transaction runner aborts the process');
  process.abort();
}

/**
 * After a restart of the group's coordinator, librdkafka can block in `sendOffsets` for ten minutes, whatever
 * its `timeout`. The transaction then fails, and the next one gets a new producer. The thread stays blocked.
 */
export async function watchingForBlock<T>(calls: Calls, timeout: number, call: () => Promise<T>): Promise<T> {
  const timer = setTimeout(() => {
    calls.fail('sendOffsets', new Error(`librdkafka has not returned within ${timeout + GRACE} ms`));
    calls.deadline.cancelWith(calls.failure);
    // Once the pool is used up, all Kafka calls, file access and DNS look-ups of the process stall.
    if (countAbandoned() > Number(process.env['UV_THREADPOOL_SIZE'] ?? 4) / 2) abortProcess();
  }, timeout + GRACE);
  const slowTimer = setTimeout(() => {
    if (slowCalls.size === 0) process.on('exit', abortProcess);
    slowCalls.add(calls);
  }, SLOW);
  try {
    return await call();
  } finally {
    clearTimeout(timer);
    clearTimeout(slowTimer);
    slowCalls.delete(calls);
    if (slowCalls.size === 0) process.off('exit', abortProcess);
  }
}

/** A blocked call keeps the process alive, so a program that only closes its runner would never end. */
export function endingIfBlocked<Methods>(runner: Runner<Methods>): Runner<Methods> {
  async function close(): Promise<void> {
    await runner.close();
    setTimeout(() => {
      if (countAbandoned() > 0) abortProcess();
    }, GRACE).unref();
  }
  return { ...runner, close };
}
