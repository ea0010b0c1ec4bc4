import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { Choices } from './choices.js';
import type { Dialect } from './dialect.js';
import { disagreementsOf } from './disagreement.js';
import { programText } from './program-text.js';

// Who loads this module by itself gets the dialects of the same clients.
export { dialectOf } from './dialects/index.js';

/** Programs in which what the rules report and what the runs show differ, made small. */
export interface Difference {
  readonly what: readonly string[];
  readonly text: string;
  /** The choices that make the program. */
  readonly choices: readonly number[];
}

/** What a search went through. */
export interface Searched {
  readonly programs: number;
  readonly runs: number;
  readonly differences: readonly Difference[];
}

/** Lists of choices, of which a program is made. */
export const choicesUpTo = (most: number): fc.Arbitrary<number[]> =>
  fc.array(fc.nat({ max: 239 }), { minLength: 4, maxLength: most, size: 'max' });

/** How many lists of choices are drawn with one seed. */
const DRAWN = 1_000;

/**
 * The choices of programs, of which no two have the same text.
 *
 * @param seed - The first seed; the next ones follow it.
 * @param choices - How many choices a program is made of at most: the more, the larger it is.
 * @throws RangeError when so few choices make no further program.
 */
export function* distinctPrograms(
  dialect: Dialect,
  seed: number,
  choices: number,
): Generator<number[], never> {
  const seen = new Set<string>();
  for (let next = seed; ; next++) {
    const before = seen.size;
    for (const list of fc.sample(choicesUpTo(choices), { numRuns: DRAWN, seed: next })) {
      const { text } = programText(new Choices(list), dialect);
      const digest = createHash('sha1').update(text).digest('base64');
      if (seen.has(digest)) continue;
      seen.add(digest);
      yield list;
    }
    if (seen.size === before) throw new RangeError(`${choices} choices make no more than ${before} programs`);
  }
}

/** The next so many of an endless supply. */
export const taken = <Item>(supply: Iterator<Item, never>, count: number): Item[] =>
  Array.from({ length: count }, () => supply.next().value);

/** Writes the programs that lists of choices make, and compares what the rules report in each with what its runs show. */
export async function search(dialect: Dialect, lists: readonly (readonly number[])[]): Promise<Searched> {
  const differences: Difference[] = [];
  let runs = 0;
  for (const list of lists) {
    const compared = await disagreementsOf(programText(new Choices(list), dialect));
    runs += compared.runs;
    if (compared.all.length > 0) differences.push(await smallest(dialect, list));
  }
  return { programs: lists.length, runs, differences };
}

/** Makes a program in which reports and runs differ as small as it gets. */
async function smallest(dialect: Dialect, list: readonly number[]): Promise<Difference> {
  const compared = (one: readonly number[]) => disagreementsOf(programText(new Choices(one), dialect));
  const differs = fc.asyncProperty(
    choicesUpTo(list.length),
    async (one) => (await compared(one)).all.length === 0,
  );
  const { counterexample } = await fc.check(differs, { examples: [[[...list]]], numRuns: 1 });
  const small = counterexample?.[0] ?? list;
  const what = (await compared(small)).all.map((one) => `${one.is}: ${one.what}`);
  return { what, text: programText(new Choices(small), dialect).text, choices: small };
}
