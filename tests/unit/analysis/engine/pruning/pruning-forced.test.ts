/* Dropping a path may lose a report, but never causes one. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { globSync } from 'tinyglobby';
import { describe, expect, it } from 'vitest';
import { labelledPrograms } from '../../../../harness/labelled-programs.ts';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { withCostlySteps } from '../../../../harness/costly-steps.ts';

const SERVICES = path.join(import.meta.dirname, '../../../../corpus/fixtures/services');

describe('with pruning forced on for every run', () => {
  const correct = labelledPrograms.filter(({ labels }) => labels.length === 0);

  it.each(correct.map(({ name, text }) => [name, text]))('%s has no report', (name, text) => {
    const reports = withCostlySteps(0, () => lint(text, path.basename(name)));

    expect(reports.map(({ rule, line }) => `${rule} ${line}`)).toEqual([]);
  });

  it('adds no report, and loses only those in lost-reports.txt', async () => {
    const lost: string[] = [];
    const added: string[] = [];
    let total = 0;
    for (const { name, text } of labelledPrograms.filter(({ labels }) => labels.length > 0)) {
      const reportsWith = (steps: number): string[] =>
        withCostlySteps(steps, () => lint(text, path.basename(name))).map(
          ({ rule, line }) => `${name}:${line} ${rule}`,
        );
      const [all, forced] = [reportsWith(Infinity), reportsWith(0)];
      total += all.length;
      lost.push(...all.filter((report) => !forced.includes(report)));
      added.push(...forced.filter((report) => !all.includes(report)));
    }
    // The total is not in the file, so that a new program changes that only if it loses a report.
    console.info(`Forced pruning loses ${lost.length} of ${total} reports.`);
    const summary = `Forced pruning loses ${lost.length} reports on the labelled programs:`;

    expect(added).toEqual([]);
    await expect([summary, ...lost.sort(), ''].join('\n')).toMatchFileSnapshot('lost-reports.txt');
  }, 600_000);

  it.each(readdirSync(SERVICES).filter((name) => !name.includes('.')))('%s gains no report', (service) => {
    const cwd = path.join(SERVICES, service);
    const names = globSync('**', { cwd });
    const reports = (): string[] => {
      const project = new TestProject(
        Object.fromEntries(names.map((name) => [name, readFileSync(path.join(cwd, name))])),
      );
      return names
        .filter((name) => /\.[cm]?[jt]s$/.test(name))
        .flatMap((name) => project.lint(name).map((rule) => `${name} ${rule}`));
    };
    const forced = withCostlySteps(0, reports);
    const usual = forced.length > 0 ? withCostlySteps(Infinity, reports) : [];

    expect(forced.filter((report) => !usual.includes(report))).toEqual([]);
  });
});
