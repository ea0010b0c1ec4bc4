/*
 * Of two rules that see one mistake, only the more specific one that is on reports it. So a mistake can be
 * recorded under one rule, and be reported under another by a run with other rules. This
 * lints a file again with the rules that were recorded.
 */
import plugin from '../../index.ts';
import { lintSourceFile } from '../source-file.ts';
import type { CheckedFile } from './check-files.ts';
import type { Report } from './result.ts';
import { isOn, severitiesOfPreset } from './severities.ts';
import { nameInId } from '../rule-ids.ts';

export interface RecordedErrors {
  /** The number of errors of each rule. */
  readonly counts: ReadonlyMap<string, number>;
  /** The errors of the run that a recorded error of another rule supersedes. */
  readonly superseded: readonly Report[];
}

function countsOf(errors: readonly { readonly rule: string }[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { rule } of errors) counts.set(rule, (counts.get(rule) ?? 0) + 1);
  return counts;
}

/**
 * Undefined if the file is not analysed, has no entries or exactly the recorded errors, or if the lint fails.
 *
 * @param allowed - The recorded count of each rule in the file.
 */
export function lintWithRecordedRules(
  { source, severities }: CheckedFile,
  found: readonly Report[],
  allowed: ReadonlyMap<string, number>,
): RecordedErrors | undefined {
  const reported = countsOf(found);
  const isAsRecorded = [...reported.keys(), ...allowed.keys()].every(
    (rule) => reported.get(rule) === allowed.get(rule),
  );
  if (!source || allowed.size === 0 || isAsRecorded) return undefined;

  const recommended = severitiesOfPreset('recommended');
  // The recorded rules, and those of this run that `recommended` has too, which either preset would have run.
  const rules = Object.keys(plugin.rules).filter(
    (rule) => allowed.has(rule) || (isOn(recommended, rule) && isOn(severities, rule)),
  );
  const linted = lintSourceFile(source, {
    rules: plugin.rules,
    severities: Object.fromEntries(rules.map((rule) => [rule, 'error'])),
  });
  if ('failure' in linted) return undefined;

  const errors = linted.messages.map(({ ruleId, line, column }) => ({
    rule: nameInId(ruleId),
    line,
    column,
  }));
  const counts = countsOf(errors);
  // An error that only this second lint finds is compared with its entry nowhere else. So if any rule
  // exceeds its count here, no error of the run counts as superseded. A rule that has no entry and only warns
  // in this run is left out, because warnings are not recorded.
  const hasGrown = rules
    .filter((rule) => allowed.has(rule) || severities[rule] !== 'warn')
    .some((rule) => (counts.get(rule) ?? 0) > Math.max(allowed.get(rule) ?? 0, reported.get(rule) ?? 0));
  const isSuperseded = ({ rule, line, column }: Report): boolean =>
    rules.includes(rule) &&
    !errors.some((error) => error.rule === rule && error.line === line && error.column === column);
  return { counts, superseded: hasGrown ? [] : found.filter(isSuperseded) };
}
