/*
 * Each retry model and its package go through the same scenarios, and must make the same calls with the same
 * outcome.
 */
import { createRequire } from 'node:module';
import asyncRetry from 'async-retry';
import * as cockatiel from 'cockatiel';
import * as exponentialBackoff from 'exponential-backoff';
import * as pRetry from 'p-retry';
import promiseRetry from 'promise-retry';
import type * as Retry from 'retry';
import * as rxjs from 'rxjs';
import * as tsRetryPromise from 'ts-retry-promise';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadModel } from './load-model.ts';

const require = createRequire(import.meta.url);

class Transient extends Error {}
class Fatal extends Error {}

const isTransient = (error: unknown): boolean => error instanceof Transient;
const times = (count: number): (typeof Transient)[] => Array.from({ length: count }, () => Transient);

/** The errors that the task throws, in order, before it succeeds. The longest exceeds every default limit. */
const FAILURES = {
  'no failure': [],
  'one failure': times(1),
  'two failures': times(2),
  'three failures': times(3),
  'twelve failures': times(12),
  'a fatal failure': [Fatal],
  'a fatal failure after a transient one': [Transient, Fatal],
};

interface Probe {
  /** Throws the next error, or returns a value. */
  readonly step: () => string;
  readonly task: () => Promise<string>;
  readonly note: (...args: unknown[]) => void;
}

type Scenario<Package> = (library: Package, probe: Probe) => Promise<unknown>;

function textOf(value: unknown): string {
  if (!(value instanceof Error)) return String(value);
  return 'lastError' in value ? `wrapped ${textOf(value.lastError)}` : value.constructor.name;
}

async function record<Package>(
  scenario: Scenario<Package>,
  library: Package,
  failures: readonly (typeof Transient)[],
): Promise<{ calls: string[]; outcome: string }> {
  const calls: string[] = [];
  const remaining = [...failures];
  const step = (): string => {
    calls.push('task');
    const Failure = remaining.shift();
    if (Failure) throw new Failure(Failure.name);
    return 'value';
  };
  const outcome = scenario(library, {
    step,
    task: () => Promise.resolve().then(step),
    note: (...args) => calls.push(args.map(textOf).join(' ')),
  }).then(
    (value) => `returns ${textOf(value)}`,
    (error: unknown) => `throws ${textOf(error)}`,
  );
  await vi.runAllTimersAsync();
  return { calls, outcome: await outcome };
}

function compare<Package>(
  name: string,
  real: Package,
  scenarios: Readonly<Record<string, Scenario<Package>>>,
  globals?: Record<string, unknown>,
): void {
  describe(`the model of ${name}`, () => {
    it.each(Object.entries(scenarios))('agrees with the package %s', async (_, scenario) => {
      const model = loadModel(name, globals) as Package;
      for (const [label, failures] of Object.entries(FAILURES)) {
        const expected = await record(scenario, real, failures);
        expect(expected.calls).toContain('task');
        expect(await record(scenario, model, failures), label).toEqual(expected);
      }
    });
  });
}

const rethrowing =
  (task: Probe['task'], convert: (error: Error) => unknown): Probe['task'] =>
  () =>
    task().catch((error: unknown) => {
      throw isTransient(error) ? error : convert(error as Error);
    });

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

compare('p-retry', pRetry, {
  'by default': (library, { task }) => library.default(task),
  'without a limit': (library, { task }) => library.default(task, { retries: Infinity }),
  'on the context of its hooks': (library, { task, note }) =>
    library.default(task, {
      retries: 2,
      onFailedAttempt: ({ error, attemptNumber, retriesLeft }) => {
        note('failed', error, attemptNumber, retriesLeft);
      },
      shouldRetry: ({ error }) => {
        note('asked', error);
        return isTransient(error);
      },
    }),
  'on an AbortError': (library, { task }) =>
    library.default(rethrowing(task, (error) => new library.AbortError(error))),
  'in makeRetriable': (library, { task }) => library.makeRetriable(task, { retries: 1 })(),
});

it('gives the hooks of p-retry the error itself before version 7', async () => {
  const model = loadModel('p-retry', { isOlderThan: () => true }) as typeof pRetry;
  const scenario: Scenario<typeof pRetry> = (library, { task }) =>
    library.default(task, { shouldRetry: isTransient });
  expect(await record(scenario, model, [Transient, Fatal])).toEqual({
    calls: ['task', 'task'],
    outcome: 'throws Fatal',
  });
});

compare(
  'async-retry',
  { default: asyncRetry },
  {
    'by default': (library, { task }) => library.default(task),
    'without a limit': (library, { task }) => library.default(task, { forever: true }),
    'on onRetry': (library, { task, note }) => library.default(task, { retries: 2, onRetry: note }),
    'when the task bails and returns': (library, { task }) =>
      library.default((bail) =>
        task().catch((error: unknown) => {
          if (isTransient(error)) throw error;
          bail(error);
        }),
      ),
    'when the task bails and throws': (library, { task }) =>
      library.default((bail) =>
        rethrowing(task, (error) => {
          bail(error);
          return error;
        })(),
      ),
    'on an error with the field bail': (library, { task }) =>
      library.default(rethrowing(task, (error) => Object.assign(error, { bail: true }))),
  },
);

compare(
  'promise-retry',
  { default: promiseRetry },
  {
    'when no retry is asked for': (library, { task }) => library.default(task),
    'by default': (library, { task }) => library.default((retry) => task().catch(retry)),
    'when a retry is asked for twice': (library, { task }) =>
      library.default((retry) => task().catch(retry).catch(retry), { retries: 1 }),
    'when the options come first': (library, { task }) =>
      library.default({ retries: 2 }, (retry) => task().catch(retry)),
  },
);

// async-retry depends on this package.
const retry = createRequire(require.resolve('async-retry'))('retry') as typeof Retry;
const withOperation =
  (options?: Retry.OperationOptions): Scenario<typeof Retry> =>
  (library, { step, note }) =>
    new Promise((resolve, reject) => {
      const operation = library.operation(options);
      operation.attempt((attempt) => {
        note(attempt);
        try {
          resolve(step());
        } catch (error) {
          if (!operation.retry(error as Error)) reject(operation.mainError() ?? new Error());
        }
      });
    });

compare('retry', retry, {
  'by default': withOperation(),
  'with a limit': withOperation({ retries: 2 }),
  'without a limit': withOperation({ forever: true }),
});

compare('exponential-backoff', exponentialBackoff, {
  'by default': (library, { task }) => library.backOff(task),
  'without a limit': (library, { task }) => library.backOff(task, { numOfAttempts: Infinity }),
  'on its predicate': (library, { task, note }) =>
    library.backOff(task, {
      numOfAttempts: 3,
      retry: (error, attempt) => {
        note(error, attempt);
        return isTransient(error);
      },
    }),
});

compare('ts-retry-promise', tsRetryPromise, {
  'by default': (library, { task }) => library.retry(task),
  'without a limit': (library, { task }) =>
    library.retry(task, { retries: 'INFINITELY', timeout: 'INFINITELY' }),
  'on retryIf': (library, { task }) => library.retry(task, { retries: 2, retryIf: isTransient }),
  'on until': (library, { task }) =>
    library.retry(() => task().catch(() => 'nothing'), { retries: 2, until: (value) => value === 'value' }),
  'on a NotRetryableError': (library, { task }) =>
    library.retry(rethrowing(task, () => new library.NotRetryableError('stop'))),
  'in retryDecorator': (library, { task }) => library.retryDecorator(task, { retries: 1 })(),
});

compare('cockatiel', cockatiel, {
  'on handleAll': (library, { task }) => library.retry(library.handleAll, { maxAttempts: 2 }).execute(task),
  'on handleWhen, without a limit': (library, { task }) =>
    library.retry(library.handleWhen(isTransient), {}).execute(task),
  'on handleType and orType': (library, { task }) =>
    library.retry(library.handleType(Fatal).orType(RangeError), { maxAttempts: 1 }).execute(task),
  'on listeners': (library, { task, note }) => {
    const policy = library.retry(library.handleWhen(isTransient), { maxAttempts: 2 });
    for (const event of ['onSuccess', 'onFailure', 'onRetry', 'onGiveUp'] as const) {
      policy[event](() => {
        note(event);
      });
    }
    return policy.execute(task);
  },
  'on wrapped policies': (library, { task }) =>
    library
      .wrap(
        library.fallback(library.handleType(Fatal), 'substitute'),
        library.retry(library.handleWhen(isTransient), { maxAttempts: 2 }),
        library.bulkhead(1),
      )
      .execute(task),
});

type Callback = (error: unknown, value?: unknown) => void;
type Async = Record<
  'retry' | 'series' | 'waterfall' | 'eachSeries',
  (...args: unknown[]) => Promise<unknown>
>;

const withCallback = (step: Probe['step']) => (callback: Callback) => {
  let value;
  try {
    value = step();
  } catch (error) {
    callback(error);
    return;
  }
  callback(null, value);
};

compare('async', require('async') as Async, {
  'on retry by default': (library, { task }) => library.retry(async () => await task()),
  'on retry with callbacks': (library, { step }) =>
    new Promise((resolve) => {
      void library.retry(
        { times: 3, errorFilter: isTransient },
        withCallback(step),
        (error: unknown, value: unknown) => {
          resolve(error ?? value);
        },
      );
    }),
  'on series inside retry': (library, { step }) =>
    library.retry(2, async () => await library.series([withCallback(step), withCallback(step)])),
  'on waterfall': (library, { step, note }) =>
    library.waterfall([
      withCallback(step),
      (value: unknown, next: Callback) => {
        note(value);
        next(null, 'last');
      },
    ]),
  'on eachSeries': (library, { task }) => library.eachSeries([1, 2], async () => await task()),
});

compare(
  'rxjs',
  rxjs,
  {
    'on retry without a limit': (library, { task }) =>
      library.lastValueFrom(library.defer(task).pipe(library.retry())),
    'on retry of a promise, which runs once': (library, { task }) =>
      library.lastValueFrom(library.from(task()).pipe(library.retry(2))),
    'on the delay of retry': (library, { task }) =>
      library.firstValueFrom(
        library.defer(task).pipe(
          library.retry({
            count: 2,
            delay: (error: unknown) =>
              isTransient(error) ? library.timer(1) : library.throwError(() => error),
          }),
        ),
      ),
    'on the other operators': (library, { task, note }) =>
      library.lastValueFrom(
        library.of(1).pipe(
          library.concatMap(task),
          library.tap({ next: note, error: note }),
          library.catchError((error: unknown) =>
            isTransient(error) ? rxjs.EMPTY : library.of('substitute'),
          ),
          library.map((value) => `mapped ${textOf(value)}`),
          library.finalize(note),
        ),
        { defaultValue: 'empty' },
      ),
  },
  { EMPTY: rxjs.EMPTY },
);
