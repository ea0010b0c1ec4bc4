import { expect, it } from 'vitest';
import { nextBit } from '../../../src/support/next-bit.ts';

it('gives each bit of a set in turn', () => {
  expect([0, 1, 2, 2 ** 29].map(nextBit)).toEqual([1, 2, 4, 2 ** 30]);
});

it('refuses a bit that the bitwise operators would lose', () => {
  expect(() => nextBit(2 ** 30)).toThrow('A bit set cannot have more than 31 members.');
});
