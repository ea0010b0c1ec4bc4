import { setTimeout as sleep } from 'node:timers/promises';

/** Far more than anything takes on a loaded machine: only a real failure reaches it. */
const DEADLINE_MS = 150_000;

/** Polls until the condition holds. A rejection counts as "not yet", and is the cause if the deadline passes. */
export async function waitUntil(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = Date.now() + DEADLINE_MS;
  let cause: unknown;
  for (let pause = 50; Date.now() < deadline; pause = Math.min(pause * 1.5, 500)) {
    try {
      if (await condition()) return;
    } catch (error) {
      cause = error;
    }
    await sleep(pause);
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
