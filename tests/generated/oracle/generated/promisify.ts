import util from 'node:util';
import type { Recorder } from '../../../harness/oracle/trace.ts';

type Fn = Parameters<typeof util.promisify>[0];

/** `util.promisify`, with a synchronous failure recorded as ending when a caller could first observe it. */
export const promisifyIn = (recorder: Recorder) => (fn: Fn) => {
  const promisified = util.promisify(fn) as (...args: readonly unknown[]) => Promise<unknown>;
  return (...args: readonly unknown[]): Promise<unknown> => {
    const { length } = recorder.events;
    const promise = promisified(...args);
    const event = recorder.events[length];
    if (event?.endedAt !== undefined) {
      queueMicrotask(() => {
        event.endedAt = recorder.tick();
      });
    }
    return promise;
  };
};
