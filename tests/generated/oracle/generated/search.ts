/* Generates programs, runs each, and checks its findings against the runs. */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { analysisOfText } from '../analysis-of-text.ts';
import { describeFinding, isCheckable, recallOf, verdictOn } from '../comparison/compare.ts';
import { Choices } from './choices.ts';
import type { Dialect } from './dialect.ts';
import { programText, type GeneratedProgram } from './program-text.ts';
import { runsOf } from './runs.ts';
import { NOTHING, sum, type Tally } from './tally.ts';

/** Lists of choices, each of which makes a program. */
export const choicesUpTo = (most: number): fc.Arbitrary<number[]> =>
  fc.array(fc.nat({ max: 239 }), { minLength: 4, maxLength: most, size: 'max' });

/** How many lists of choices are drawn with one seed. */
const DRAWN = 1_000;

/**
 * The choices of `count` programs with distinct texts.
 *
 * @param choices - The most choices that make up a program, which bounds its size.
 * @throws RangeError when so few choices make no further program.
 */
export async function distinctPrograms(
  dialect: Dialect,
  seed: number,
  choices: number,
  count: number,
): Promise<number[][]> {
  const byDigest = new Map<string, number[]>();
  for (let next = seed; ; next++) {
    const before = byDigest.size;
    for (const list of await fc.sample(choicesUpTo(choices), { numRuns: DRAWN, seed: next })) {
      if (byDigest.size === count) return [...byDigest.values()];
      const { text } = programText(new Choices(list), dialect);
      const digest = createHash('sha1').update(text).digest('base64');
      if (!byDigest.has(digest)) byDigest.set(digest, list);
    }
    if (byDigest.size === before) {
      throw new RangeError(`${choices} choices make no more than ${before} programs`);
    }
  }
}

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
  let total = NOTHING;
  for (const list of lists) {
    let tally = await checkList(list);
    if (tally.falseReports.length > 0) {
      // Each list that fails is smaller than the one before, so the last one's reports are kept.
      const holds = async (smaller: readonly number[]): Promise<boolean> => {
        const { falseReports } = await checkList(smaller);
        if (falseReports.length > 0) tally = { ...tally, falseReports };
        return falseReports.length === 0;
      };
      const shrinking = fc.assert(fc.property(choicesUpTo(list.length), holds), {
        examples: [[[...list]]],
        numRuns: 1,
      });
      await Promise.allSettled([shrinking]);
    }
    total = sum(total, tally);
  }
  return total;
}
