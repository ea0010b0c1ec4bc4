import { describe, expect, it } from 'vitest';
import { differencesIn, MOVES, programAt, programsOneIn, RENAMES, REWRITES } from './comparison.js';
import { DIFFERENCES } from './differences.js';

describe.each([
  { how: 'is rewritten', changes: REWRITES, every: 40 },
  { how: 'has its identifiers renamed', changes: RENAMES, every: 6 },
  { how: 'has its producer and helpers moved to another file', changes: MOVES, every: 6 },
])('a program that $how', ({ changes, every }) => {
  const withKnownDifference = Object.keys(DIFFERENCES).filter((file) =>
    Object.keys(DIFFERENCES[file] ?? {}).some((name) => name in changes),
  );

  it.each([...new Set([...programsOneIn(every), ...withKnownDifference])])(
    'keeps its findings: %s',
    (file) => {
      const known = Object.entries(DIFFERENCES[file] ?? {}).filter(([name]) => name in changes);

      expect(differencesIn(file, changes)).toEqual(Object.fromEntries(known));
    },
  );

  it.each(Object.entries(changes))('%s changes some program', (_, change) => {
    expect(programsOneIn(1).some((file) => change(programAt(file), file))).toBe(true);
  });
});
