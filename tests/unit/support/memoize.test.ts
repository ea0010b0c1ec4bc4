import { expect, it, vi } from 'vitest';
import { onceByKey, oncePer } from '../../../src/support/memoize.ts';

it.each([
  ['onceByKey', onceByKey<object, undefined>],
  ['oncePer', oncePer<object, [], undefined>],
])('%s computes once for each key, even when the result is undefined', (_, once) => {
  const compute = vi.fn(() => undefined);
  const memoized = once(compute);
  const key = {};

  memoized(key);
  memoized(key);
  memoized({});

  expect(compute).toHaveBeenCalledTimes(2);
});
