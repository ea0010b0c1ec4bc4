/** JavaScript's bitwise operators have 32 bits, and the highest is the sign. */
const HIGHEST_BIT = 1 << 30;

/** The bit after `last` in a bit set, or the first one after 0. Throws if the set is full. */
export function nextBit(last: number): number {
  if (last >= HIGHEST_BIT) {
    throw new RangeError('A bit set cannot have more than 31 members.');
  }
  return last === 0 ? 1 : last * 2;
}
