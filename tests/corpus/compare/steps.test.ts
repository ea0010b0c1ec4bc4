// Steps do not depend on the machine, so they show a slowdown without timing anything.
import { expect, it } from 'vitest';
import { checkServices, LARGE_SERVICES } from '../../../scripts/compare/services.ts';
import { root } from '../../../scripts/root.ts';

const MAX_STEPS = 160_000;
const MAX_MEDIAN_STEPS = 30_000;

it('the large services stay within the bounds on their steps', async () => {
  const counts: number[] = [];
  for (const service of LARGE_SERVICES) {
    const { steps = 0 } = await checkServices(root, [{ folder: service, service }]);

    expect(steps, `the steps of ${service}`).toBeGreaterThan(0);
    expect(steps, `the steps of ${service}`).toBeLessThanOrEqual(MAX_STEPS);
    counts.push(steps);
  }
  counts.sort((a, b) => a - b);
  const middle = (counts.length - 1) / 2;
  const median = ((counts[Math.floor(middle)] ?? NaN) + (counts[Math.ceil(middle)] ?? NaN)) / 2;

  expect(median, `the median of ${counts.join(', ')}`).toBeLessThanOrEqual(MAX_MEDIAN_STEPS);
}, 600_000);
