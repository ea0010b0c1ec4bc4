import { expect, it } from 'vitest';
import { CASES, rowOf } from '../../../scripts/bench/large.ts';
import LARGE_PROJECTS from '../../../scripts/compare/large-projects.json' with { type: 'json' };

const cost = (elapsed: number) => ({ elapsed, time: 2 * elapsed });

it('measures only stored projects', () => {
  expect(LARGE_PROJECTS.map(({ name }) => name)).toEqual(
    expect.arrayContaining(Object.keys({ ...CASES.hook, ...CASES.caller })),
  );
});

it('gives the median and range of the rounds', () => {
  expect(rowOf('a', [[[cost(1000)], [cost(5000)], [cost(2000)]]])).toEqual([
    'a',
    '2.00 (1.00 to 5.00)',
    '4.00 (2.00 to 10.00)',
  ]);
});

it('compares the sums of two builds', () => {
  const row = rowOf('Together', [[[cost(1000), cost(1000)]], [[cost(1000), cost(7000)]]]);

  expect(row.slice(1).map((cell) => parseFloat(cell))).toEqual([2, 8, 0.25, 4, 16, 0.25]);
});
