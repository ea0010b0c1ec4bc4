import { crc32 } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { differencesIn, programAt, programsOneIn, rewriting, textAt } from './comparison.ts';
import { Rewriter } from './rewriter.ts';
import { SPELLINGS } from './spellings.ts';

/** For each spelling, a text that a program must have to be worth parsing. */
const PLAIN: Readonly<Record<keyof typeof SPELLINGS, RegExp>> = {
  'Error.isError': /instanceof Error\b/,
  'Promise.try': /await \w+\(/,
  'Temporal.Now': /Date\.now/,
  'Set.union': /new Set\b/,
  'iterator helpers': /Promise\.all/,
  'scheduler.wait': /setTimeout/,
};

/** Without `PROVE=all`, each spelling gets this many programs. Its name is the seed that chooses them. */
const SAMPLE_SIZE = IS_EXHAUSTIVE ? Infinity : 6;

describe.each(Object.entries(SPELLINGS))('a program that is rewritten with %s', (name, spelling) => {
  const isChanged = (file: string): boolean =>
    PLAIN[name]?.test(textAt(file)) === true &&
    new Rewriter(programAt(file), /tsx?$/.test(file), spelling).text() !== textAt(file);
  const shuffled = programsOneIn(1).toSorted((a, b) => crc32(name + a) - crc32(name + b));
  const sample = shuffled.values().filter(isChanged).take(SAMPLE_SIZE).toArray();

  it('exists', () => {
    expect(sample).not.toEqual([]);
  });

  it.each(sample)('keeps its findings: %s', (file) => {
    expect(differencesIn(file, { [name]: rewriting(spelling) })).toEqual({});
  });
});
