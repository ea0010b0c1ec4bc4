import { readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { rules } from '../../../src/rules/index.ts';
import { harmfulAdviceIn } from '../../harness/harmful-advice.ts';
import { labelledPrograms, PROGRAMS_ROOT, type Label } from '../../harness/labelled-programs.ts';
import { lint, type Report } from '../../harness/lint.ts';
import { expectConsistent } from '../../harness/map/consistency.ts';
import { lintedAndMapped } from '../../harness/map/map-of.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';

const covers = ({ rule, lines: [first, last] }: Label, report: Report): boolean =>
  rule === report.rule && first <= report.line && report.line <= last;

/**
 * The labels without a report, the known misses with one, the reports without a label, and the positions with
 * several reports.
 */
const mismatches = (labels: readonly Label[], reports: readonly Report[]): Record<string, string[]> => ({
  missed: labels
    .filter((label) => label.optional !== true && label.knownMiss === undefined)
    .filter((label) => !reports.some((report) => covers(label, report)))
    .map(
      ({ rule, lines, why, knownFalse }) =>
        `${rule} on lines ${lines.join(' to ')}: ${knownFalse ? 'remove this knownFalse label' : why}`,
    ),
  noLongerMissed: labels
    .filter((label) => label.knownMiss !== undefined && reports.some((report) => covers(label, report)))
    .map(({ rule, lines }) => `${rule} on lines ${lines.join(' to ')}: remove knownMiss`),
  unexpected: reports
    .filter((report) => !labels.some((label) => covers(label, report)))
    .map(({ rule, line, message }) => `${rule} on line ${line}: ${message}`),
  // A begin may both overlap with another and get a broken producer.
  duplicated: reports
    .filter(({ message }) => !/^The next call gets|is closed but kept|an abort is not enough/.test(message))
    .map(({ line, column }) => `${line}:${column}`)
    .filter((position, index, positions) => positions.indexOf(position) < index),
});

describe('the reports match the labels, their advice fits their paths, and the handling map matches the reports', () => {
  for (const [index, { name, text, labels }] of labelledPrograms.entries()) {
    it(name, () => {
      const file = path.basename(name);
      // The map takes as long as the lint.
      const isMapped = IS_EXHAUSTIVE || index % 8 === 0;
      const { reports, map } = isMapped ? lintedAndMapped(text, file) : { reports: lint(text, file) };

      expect(mismatches(labels, reports)).toEqual({
        missed: [],
        noLongerMissed: [],
        unexpected: [],
        duplicated: [],
      });
      expect(harmfulAdviceIn(reports)).toEqual([]);
      if (map) expectConsistent(file, map, reports);
    });
  }
});

describe('the labelled programs', () => {
  it('fail once a known false report is gone', () => {
    const label: Label = { rule: 'a', lines: [1, 2], knownFalse: 'the cause', why: 'It is correct.' };
    const report = { rule: 'a', line: 2, column: 1, message: '' };

    expect(Object.values(mismatches([label], [report])).flat()).toEqual([]);
    expect(mismatches([label], [])['missed']).toEqual(['a on lines 1 to 2: remove this knownFalse label']);
  });

  it('are all listed in an expected.json', () => {
    const files = readdirSync(PROGRAMS_ROOT, { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.[cm]?[jt]sx?$/.test(file))
      .map((file) => file.replaceAll(path.sep, '/'));

    expect(labelledPrograms.map(({ name }) => name).sort()).toEqual(files.sort());
  });

  it('are in a folder that fits their labels', () => {
    const misplaced = labelledPrograms.filter(({ name, labels }) =>
      name.startsWith('incorrect/')
        ? !labels.some(({ rule }) => name.startsWith(`incorrect/${rule}/`))
        : name.startsWith('known-misses/')
          ? labels.every(({ knownMiss }) => knownMiss === undefined)
          : labels.some(({ knownFalse, optional }) => knownFalse === undefined || optional),
    );

    expect(misplaced.map(({ name }) => name)).toEqual([]);
  });

  it('are labelled with rules that exist', () => {
    const labelled = labelledPrograms.flatMap(({ labels }) => labels.map(({ rule }) => rule));

    expect(labelled.filter((rule) => !Object.hasOwn(rules, rule))).toEqual([]);
  });
});
