/* Scores the main rules on short files, written and labelled by a model that had not seen the plugin. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MAIN_RULES, RESEND, SECOND_ABORT, SWALLOWED } from '../analysis/main-rules.js';
import { lint } from '../harness/lint.js';

interface Label {
  readonly rule: string;
  readonly lines: readonly [number, number];
}

const read = (file: string): string =>
  readFileSync(new URL(`../fixtures/scratch/${file}`, import.meta.url), 'utf8');
const LABELS = JSON.parse(read('expected.json')) as Record<string, Label[]>;

const KNOWN: Record<string, { missed?: string[]; unlabelled?: string[] }> = {
  // One status for all errors is accepted.
  'p01-c.js': { missed: [SWALLOWED] },
  'p04-a.ts': { missed: [SWALLOWED] },
  // Another rule reports the same handler or loop.
  'p04-e.ts': { missed: [SWALLOWED] },
  'p07-a.js': { missed: [SWALLOWED] },
  'p09-d.js': { missed: [SWALLOWED] },
  'p11-a.js': { missed: [SWALLOWED] },
  'p11-e.js': { missed: [SWALLOWED] },
  // The mistake is reported in its helper, outside the labelled lines.
  'p05-d.js': { missed: [SECOND_ABORT], unlabelled: [SECOND_ABORT] },
  // p-retry 7 passes a context to `shouldRetry`, so the test of `code` is never true.
  'p06-a.ts': { missed: [RESEND] },
  // Unknown code classifies the error, or may recover.
  'p06-b.ts': { missed: [SWALLOWED] },
  'p07-c.js': { missed: [SWALLOWED] },
  'p08-d.ts': { missed: [SECOND_ABORT] },
  // The abort has no receiver.
  'p11-b.js': { missed: [SECOND_ABORT, SWALLOWED] },
  // The test also serves the other operations in the `try`, and the Java API's abort never passes it.
  'p12-c.ts': { missed: [SECOND_ABORT] },
  // False reports: a card terminal has the Java client's methods.
  'p06-e.ts': { unlabelled: [RESEND, SWALLOWED] },
};

it.each(Object.entries(LABELS))('reports the labelled mistakes of %s, except as known', (file, labels) => {
  const reports = lint(read(file), file, 'strict').filter(({ rule }) => MAIN_RULES.includes(rule));
  const reportsOf = (label: Label) =>
    reports.filter(
      ({ rule, line }) => rule === label.rule && line >= label.lines[0] && line <= label.lines[1],
    );

  expect({
    missed: labels.filter((label) => reportsOf(label).length === 0).map(({ rule }) => rule),
    unlabelled: reports
      .filter((report) => !labels.flatMap(reportsOf).includes(report))
      .map(({ rule }) => rule),
  }).toEqual({ missed: [], unlabelled: [], ...KNOWN[file] });
});
