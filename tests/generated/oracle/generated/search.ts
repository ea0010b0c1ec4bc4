/* Generates programs, runs each, and checks its findings against the runs. */
import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { analysisOfText } from '../analysis-of-text.js';
import { describeFinding, isCheckable, recallOf, verdictOn } from '../comparison/compare.js';
import { Choices } from './choices.js';
import type { Dialect } from './dialect.js';
import { programText, type GeneratedProgram } from './program-text.js';
import { runsOf } from './runs.js';
import { NOTHING, sum, type Tally } from './tally.js';

/** Lists of choices, each of which makes a program. */
export const choicesUpTo = (most: number): fc.Arbitrary<number[]> =>
  fc.array(fc.nat({ max: 239 }), { minLength: 4, maxLength: most, size: 'max' });

/** How many lists of choices are drawn with one seed. */
const DRAWN = 1_000;

/**
 * The choices of programs with distinct texts.
 *
 * @param choices - The most choices that make up a program, which bounds its size.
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

/** The next items of an endless iterator. */
export const take = <Item>(supply: Iterator<Item, never>, count: number): Item[] =>
  Array.from({ length: count }, () => supply.next().value);

/** Checks the findings in one program. `analysis` is the program's own, except in tests of the oracle. */
export async function check(
  program: GeneratedProgram,
  analysis = analysisOfText(program.text),
): Promise<Tally> {
  const findings = analysis.findings.filter(isCheckable);
  const usual = await runsOf(program);
  const open = findings.filter((finding) => verdictOn(finding, usual) !== 'confirmed');
  const deep = open.length > 0 ? await runsOf(program, { isDeep: true }) : undefined;
  const verdicts = open.map((finding) => verdictOn(finding, deep ?? usual));
  const wrong = open
    .filter((_, index) => verdicts[index] === 'false')
    .map((finding) => describeFinding(finding, deep ?? usual));
  return {
    programs: 1,
    runs: usual.runs + (deep?.runs ?? 0),
    findings: findings.length,
    masked: verdicts.filter((verdict) => verdict === 'masked').length,
    ...recallOf(analysis, usual),
    falseReports: wrong.length > 0 ? [`${wrong.join('\n')}\n${program.text}`] : [],
  };
}

/** Checks the programs that the lists of choices make. A program with a false report is shrunk. */
export async function search(dialect: Dialect, lists: readonly (readonly number[])[]): Promise<Tally> {
  const checkList = (list: readonly number[]): Promise<Tally> =>
    check(programText(new Choices(list), dialect));
  const holds = async (list: readonly number[]): Promise<boolean> =>
    (await checkList(list)).falseReports.length === 0;
  let total = NOTHING;
  for (const list of lists) {
    let tally = await checkList(list);
    if (tally.falseReports.length > 0) {
      const { counterexample } = await fc.check(fc.asyncProperty(choicesUpTo(list.length), holds), {
        examples: [[[...list]]],
        numRuns: 1,
      });
      tally = { ...tally, falseReports: (await checkList(counterexample?.[0] ?? list)).falseReports };
    }
    total = sum(total, tally);
  }
  return total;
}
