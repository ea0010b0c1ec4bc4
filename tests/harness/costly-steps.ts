import { COSTLY_STEPS } from '../../src/analysis/coverage-limits.ts';

/** Runs with every threshold of pruning set to `steps`: 0 forces it, and `Infinity` disables it. */
export function withCostlySteps<T>(steps: number, run: () => T): T {
  const usual = { ...COSTLY_STEPS };
  Object.assign(COSTLY_STEPS, Object.fromEntries(Object.keys(usual).map((name) => [name, steps])));
  try {
    return run();
  } finally {
    Object.assign(COSTLY_STEPS, usual);
  }
}
