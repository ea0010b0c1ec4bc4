import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { fixesIn, harmsOfJavaFixes } from '../../harness/fixes/java-suggestions.ts';
import { TestProject } from '../../harness/linted-project.ts';
import { labelledProjects } from '../../harness/labelled-projects.ts';

it.each(labelledProjects)('$name gets the labelled reports', ({ files, labels }) => {
  // The tests' default leaves out this rule.
  const hasWarning = Object.values(labels).some((all) =>
    all.some(({ rule }) => rule === 'no-ignored-failure'),
  );
  const project = new TestProject(files, hasWarning ? plugin.configs.recommended : undefined);
  for (const [file, expected] of Object.entries(labels)) {
    const messages = project.messages(file);
    const reports = messages.map(({ ruleId, line }) => {
      const rule = ruleId?.replace('kafka-transactions/', '');
      return (
        expected.find((label) => label.rule === rule && label.lines[0] <= line && line <= label.lines[1]) ?? {
          rule,
          line,
        }
      );
    });

    expect(new Set(reports), file).toEqual(
      new Set(expected.filter((label) => !label.knownMiss && (!label.optional || reports.includes(label)))),
    );
    expect(harmsOfJavaFixes(files[file] ?? '', fixesIn(messages))).toEqual([]);
  }
});
