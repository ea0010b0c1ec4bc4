import { expect, it } from 'vitest';
import { CATEGORIES, isAccepted, OPERATIONS, stateAfter } from '../../../src/taxonomy/index.ts';
import { lint } from '../../harness/lint.ts';
import { MATRIX } from './reactions.ts';

it.each([
  ['send', ['must-abort', 'must-abort', 'must-abort', 'defunct', 'must-abort']],
  ['sendOffsets', ['missing-offsets', 'missing-offsets', 'must-abort', 'defunct', 'must-abort']],
  ['commit', ['in-doubt', 'in-doubt', 'must-abort', 'defunct', 'must-abort']],
  ['abort', ['in-doubt', 'in-doubt', 'defunct', 'defunct', 'defunct']],
] as const)('gives the state after each category of error of %s', (operation, states) => {
  expect(CATEGORIES.map((category) => stateAfter(operation, category))).toEqual(states);
});

it.each([
  ['must-abort', 'commit', ['abort', 'close']],
  ['missing-offsets', 'sendOffsets', ['send', 'sendOffsets', 'abort', 'close']],
  ['in-doubt', 'commit', ['commit', 'close']],
  ['in-doubt', 'abort', ['abort', 'close']],
  ['aborted', 'send', ['begin', 'abort', 'close']],
  ['defunct', 'send', ['close']],
] as const)('lists what %s accepts after a failed %s', (state, failed, accepted) => {
  expect(OPERATIONS.filter((next) => isAccepted(state, next, failed))).toEqual(accepted);
});

it.each(MATRIX)('reports each wrong reaction with $client, and no right one', ({ cases }) => {
  const misjudged = cases.flatMap(({ name, code, isWrong }) => {
    // The programs leave their jobs without a consumer that could be rewound.
    const rules = lint(code, 'publisher.js')
      .map(({ rule }) => rule)
      .filter((rule) => rule !== 'require-rewind-after-abort');
    const isJudgedRight = !rules.includes('no-dead-error-check') && isWrong === rules.length > 0;
    return isJudgedRight ? [] : `${name}: ${rules.join(', ') || 'not reported'}`;
  });

  expect(misjudged).toEqual([]);
  expect(cases.filter(({ isWrong }) => isWrong).length).toBeGreaterThan(100);
  expect(cases.filter(({ isWrong }) => !isWrong).length).toBeGreaterThan(20);
});
