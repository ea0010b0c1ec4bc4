/* Scores the main rules on short files, written and labelled by models that had not seen the plugin. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MAIN_RULES } from '../../harness/main-rules.ts';
import type { Label } from '../../harness/labelled-programs.ts';
import { lint, type Report } from '../../harness/lint.ts';

const read = (file: string): string =>
  readFileSync(new URL(`../fixtures/scratch/${file}`, import.meta.url), 'utf8');
const LABELS = JSON.parse(read('expected.json')) as Record<string, Label[]>;

const covers = ({ rule, lines: [first, last] }: Label, report: Report): boolean =>
  rule === report.rule && report.line >= first && report.line <= last;

const linted: Record<string, Report[]> = {};
const strictReportsOn = (file: string): Report[] => (linted[file] ??= lint(read(file), file, 'strict'));
const mainReportsOn = (file: string): Report[] =>
  strictReportsOn(file).filter(({ rule }) => MAIN_RULES.includes(rule));

it.each(Object.entries(LABELS))('reports the labelled mistakes of %s, except as known', (file, labels) => {
  const reports = mainReportsOn(file);

  expect({
    missed: labels.filter((label) => !reports.some((report) => covers(label, report))),
    unlabelled: reports.filter((report) => !labels.some((label) => covers(label, report))),
  }).toEqual({ missed: labels.filter(({ knownMiss }) => knownMiss !== undefined), unlabelled: [] });
});

it('gives the figures of the measurements', () => {
  const mistakes = Object.entries(LABELS).flatMap(([file, labels]) =>
    labels
      .filter(({ knownFalse }) => knownFalse === undefined)
      .map(({ knownMiss }) => ({ file, isFound: knownMiss === undefined })),
  );
  const found = mistakes.filter(({ isFound }) => isFound);
  const isReported = (file: string): boolean => strictReportsOn(file).length > 0;
  const missed = mistakes.filter(({ isFound }) => !isFound);
  const missedBesideError = missed.filter(({ file }) => isReported(file)).length;
  const others = Object.keys(LABELS).filter((name) => !mistakes.some(({ file }) => file === name));
  const byMainRules = others.filter((file) => mainReportsOn(file).length > 0).length;
  const measurements = readFileSync(
    new URL('../../../docs/development/measurements.md', import.meta.url),
    'utf8',
  );

  expect(measurements).toContain(`| ${found.length} of ${mistakes.length} `);
  expect(measurements).toContain(`${missed.length} misses, ${missedBesideError} are in a file`);
  expect(measurements).toContain(`${byMainRules} of the ${others.length} files`);
  expect(measurements).toContain(`an error in ${others.filter(isReported).length - byMainRules} more`);
});
