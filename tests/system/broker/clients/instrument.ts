import { setTimeout as sleep } from 'node:timers/promises';
import type { Operation } from '../../../../src/taxonomy/index.ts';
import type { Application } from '../harness/scenario.ts';

type Method = (...args: unknown[]) => unknown;

/** Replaces a constructor by one that builds its instances with `create`. */
export function constructing<Class extends new (...args: never[]) => object>(
  original: Class,
  create: (...args: ConstructorParameters<Class>) => InstanceType<Class>,
): Class {
  return new Proxy(original, { construct: (_, args) => create(...(args as ConstructorParameters<Class>)) });
}

/**
 * Rejects a call of an application that has exited. The pause keeps a program that retries for ever from
 * starving the other tests.
 */
async function refuse(): Promise<never> {
  await sleep(500, undefined, { ref: false });
  throw new Error('The application has exited');
}

/**
 * Makes asynchronous methods stop at the scenario's breakpoints and report their outcome. They may return a
 * promise or take an error-first callback.
 *
 * @param onResult - Gets each result before the application does.
 */
export function instrument<Target extends object>(
  application: Application,
  target: Target,
  operations: { readonly [Name in keyof Target]?: Operation },
  onResult?: (result: never) => void,
): Target {
  const { scenario } = application;
  const methods = target as Record<string, Method>;
  let previous: Operation | undefined;

  async function observed(operation: Operation, call: () => unknown): Promise<unknown> {
    if (application.hasExited) return refuse();
    // A commit that timed out may be complete. A fault that waits for an open transaction would never strike.
    const isResumed = operation === 'commit' && previous === 'commit';
    previous = operation;
    if (!isResumed && (operation === 'sendOffsets' || operation === 'commit' || operation === 'abort')) {
      await scenario.reach(`before ${operation}`);
    }
    // A breakpoint can end the application. librdkafka crashes if a call overlaps the disconnect.
    if (application.hasExited as boolean) return refuse();
    let result: unknown;
    try {
      result = await call();
    } catch (error) {
      scenario.record({ operation, failed: true, error });
      throw error;
    }
    scenario.record({ operation, failed: false });
    if (operation === 'sendOffsets') application.offsetsSent += 1;
    onResult?.(result as never);
    if (operation === 'begin') await scenario.reach('after begin');
    return result;
  }

  for (const [name, operation] of Object.entries(operations) as [string, Operation][]) {
    const original = (methods[name] as Method).bind(target);
    methods[name] = (...args) => {
      const callback = args.at(-1);
      if (typeof callback !== 'function') return observed(operation, () => original(...args));
      observed(operation, () => promisify(original)(...args.slice(0, -1))).then(
        (result) => (callback as Method)(null, result),
        (error: unknown) => (callback as Method)(error),
      );
      return undefined;
    };
  }
  return target;
}

const promisify =
  (method: Method) =>
  (...args: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      method(...args, (error: Error | null | undefined, result: unknown) => {
        if (error) reject(error);
        else resolve(result);
      });
    });
