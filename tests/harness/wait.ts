import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long nothing may happen on a machine that keeps up: far more than any time-out of the tests. */
const PATIENCE_MS = 150_000;

/** How many times longer work takes now than on idle cores. */
const slowdown = (): number => Math.max(1, (loadavg()[0] ?? 0) / availableParallelism());

/**
 * Polls until the condition holds. A rejection counts as "not yet", and is the cause if it never does.
 *
 * @param progress - Patience starts anew whenever its result changes. It also lasts longer on an overloaded
 *   machine.
 */
export async function waitUntil(
  what: string,
  condition: () => boolean | Promise<boolean>,
  progress: () => unknown = () => undefined,
): Promise<void> {
  let cause: unknown;
  let reached = progress();
  for (let pause = 50, waited = 0; waited < PATIENCE_MS; pause = Math.min(pause * 1.5, 500)) {
    const start = Date.now();
    try {
      if (await condition()) return;
    } catch (error) {
      cause = error;
    }
    await sleep(pause);
    waited = progress() === reached ? waited + (Date.now() - start) / slowdown() : 0;
    reached = progress();
  }
  throw new Error(`Gave up waiting until ${what}`, { cause });
}

/** Repeats a set-up step until it succeeds. */
export async function eventually<T>(what: string, step: () => Promise<T>): Promise<T> {
  const results: T[] = [];
  await waitUntil(what, async () => results.push(await step()) > 0);
  return results[0] as T;
}

/** A promise and the function that resolves it. */
export function signal(): { readonly done: Promise<void>; readonly fire: () => void } {
  let fire = (): void => undefined;
  const done = new Promise<void>((resolve) => {
    fire = resolve;
  });
  return { done, fire };
}
