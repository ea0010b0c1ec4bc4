/* Scores the main rules on short files, written and labelled by models that had not seen the plugin. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MAIN_RULES } from '../analysis/main-rules.js';
import type { Label } from '../harness/labelled-programs.js';
import { lint, type Report } from '../harness/lint.js';

const read = (file: string): string =>
  readFileSync(new URL(`../fixtures/scratch/${file}`, import.meta.url), 'utf8');
const LABELS = JSON.parse(read('expected.json')) as Record<string, Label[]>;

const covers = ({ rule, lines: [first, last] }: Label, report: Report): boolean =>
  rule === report.rule && report.line >= first && report.line <= last;

it.each(Object.entries(LABELS))('reports the labelled mistakes of %s, except as known', (file, labels) => {
  const reports = lint(read(file), file, 'strict').filter(({ rule }) => MAIN_RULES.includes(rule));

  expect({
    missed: labels.filter((label) => !reports.some((report) => covers(label, report))),
    unlabelled: reports.filter((report) => !labels.some((label) => covers(label, report))),
  }).toEqual({ missed: labels.filter(({ knownMiss }) => knownMiss !== undefined), unlabelled: [] });
});
