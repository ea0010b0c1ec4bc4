import { createHash } from 'node:crypto';
import { NAMESPACE } from '../../../presets.ts';
import { withRecipe, type CheckResult } from '../result.ts';

/**
 * The reports in GitLab's code quality format. A fingerprint has no line number, so a report that moves is
 * not a new one.
 */
export function gitlabIssues({ reports }: CheckResult, pathOf: (file: string) => string): object[] {
  const occurrences = new Map<string, number>();
  return reports.map((report) => {
    const { file, line, endLine, rule, severity, source } = report;
    const key = JSON.stringify([pathOf(file), rule, source.trim()]);
    const occurrence = occurrences.get(key) ?? 0;
    occurrences.set(key, occurrence + 1);
    return {
      description: withRecipe(report),
      check_name: `${NAMESPACE}/${rule}`,
      fingerprint: createHash('sha256').update(`${key}${occurrence}`).digest('hex'),
      severity: severity === 'error' ? 'major' : 'minor',
      location: { path: pathOf(file), lines: { begin: line, end: endLine } },
    };
  });
}
