// Printed with the adapters of the clients that use librdkafka.

import type { Calls } from './core.js';

/** A call that is this many milliseconds past its own timeout is blocked. */
const GRACE = 15_000;

/** The transactions whose `sendOffsets` has not returned. Each holds a thread of Node's pool. */
const sendingOffsets = new Set<Calls>();

const countAbandoned = (): number =>
  [...sendingOffsets].filter(({ deadline }) => deadline.isCancelled()).length;

/** Node.js joins its threads when it exits, even in `process.exit()`. `process.abort()` does not. */
function abortIfBlocked(): void {
  if (countAbandoned() > 0) abortProcess();
}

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
  if (sendingOffsets.size === 0) process.on('exit', abortIfBlocked);
  sendingOffsets.add(calls);
  try {
    return await call();
  } finally {
    clearTimeout(timer);
    sendingOffsets.delete(calls);
    if (sendingOffsets.size === 0) process.off('exit', abortIfBlocked);
  }
}
