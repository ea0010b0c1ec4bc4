import { describe, expect, it } from 'vitest';
import {
  ADDITIONS,
  differencesIn,
  MOVES,
  programAt,
  programsOneIn,
  RENAMES,
  REWRITES,
} from './comparison.ts';
import { DIFFERENCES } from './differences.ts';

describe.each([
  { how: 'is rewritten', changes: REWRITES, every: 120 },
  { how: 'gets unrelated code', changes: ADDITIONS, every: 40 },
  { how: 'has its identifiers renamed', changes: RENAMES, every: 54 },
  { how: 'has its producer and helpers moved to another file', changes: MOVES, every: 18 },
])('a program that $how', ({ changes, every }) => {
  const withKnownDifference = Object.keys(DIFFERENCES).filter((file) =>
    Object.keys(DIFFERENCES[file]?.changes ?? {}).some((name) => name in changes),
  );

  const sample = programsOneIn(every);

  it.each([...new Set([...sample, ...withKnownDifference])])('keeps its findings: %s', (file) => {
    const known = Object.entries(DIFFERENCES[file]?.changes ?? {}).filter(([name]) => name in changes);

    // A program outside of the sample gets only the changes that are known to matter.
    const tried = Object.entries(changes).filter(
      ([name]) => sample.includes(file) || known.some(([other]) => other === name),
    );

    expect(differencesIn(file, Object.fromEntries(tried))).toEqual(Object.fromEntries(known));
  });

  it.each(Object.entries(changes))('%s changes some program', (_, change) => {
    expect(programsOneIn(1).some((file) => change(programAt(file), file))).toBe(true);
  });
});
