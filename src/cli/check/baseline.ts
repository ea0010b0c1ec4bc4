/* Compares the errors of a run with the counts in the suppressions file, and updates those. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { counted } from '../terminal/counted.js';
import { isInside } from '../../analysis/project/file-system.js';
import { quoted } from '../invocation.js';
import { allowedIn, writeBaseline, type BaselineFile, type Entries } from './baseline-file.js';
import type { CheckRun } from './check-files.js';
import { errorsAsRecorded } from './recorded-errors.js';
import type { CheckResult, Note, Report } from './result.js';
import type { Severities } from './severities.js';
import { DEFAULT_RULE_IDS, idOfRule } from '../rule-ids.js';

export interface CountChange {
  readonly file: string;
  readonly rule: string;
  readonly before: number;
  readonly after: number;
  /** Whether the source file is gone. */
  readonly isDeleted: boolean;
}

export interface BaselineOptions {
  /** The rules whose errors are to be recorded. */
  readonly recorded: readonly string[];
  readonly prunes: boolean;
  /** Whether the run has ESLint's own rules and settings. */
  readonly isESLint: boolean;
  /** The absolute paths that the arguments name. A missing file counts as deleted only inside of them. */
  readonly folders: readonly string[];
  /** The severities for a deleted file. */
  readonly severities: Severities;
  /** The command lines of this run and of ESLint, to which `--prune-suppressions` can be added. */
  readonly commands: { readonly check: string; readonly eslint: string };
  /** Why some changes must not be written. */
  readonly conflictOf: (changes: readonly CountChange[]) => string | undefined;
}

/** One rule in one file. */
interface Tally {
  readonly file: string;
  readonly rule: string;
  readonly id: string;
  readonly isDeleted: boolean;
  /** Whether the run sets the rule to `error`. If not, it can tell nothing of the entry. */
  readonly isError: boolean;
  readonly errors: readonly Report[];
  /** The errors whose mistake is recorded under a rule that is off in this run. */
  readonly covered: readonly Report[];
  /** The count that the entry needs, in this run and under the preset that has recorded it. */
  readonly needed: number;
}

function talliesIn(file: string, run: CheckRun, baseline: BaselineFile, options: BaselineOptions): Tally[] {
  const checked = run.checked.get(file);
  // A deleted file has no configuration, so it takes the prefixes of another file.
  const [other] = run.checked.values();
  const {
    ruleIds = { ...(other?.ruleIds ?? DEFAULT_RULE_IDS), enabled: [] },
    severities = options.severities,
  } = checked ?? {};
  const allowed = allowedIn(baseline, file, ruleIds);
  const found = run.result.reports.filter((report) => report.file === file && report.severity === 'error');
  const asRecorded = checked && !options.isESLint ? errorsAsRecorded(checked, found, allowed) : undefined;
  return [...new Set([...allowed.keys(), ...found.map(({ rule }) => rule)])].map((rule) => {
    const errors = found.filter((report) => report.rule === rule);
    return {
      file,
      rule,
      id: idOfRule(ruleIds, rule, (id) => baseline.entries.get(file)?.has(id) === true),
      isDeleted: !checked,
      isError: errors.length > 0 || severities[rule] === 'error',
      errors,
      covered: errors.filter((report) => asRecorded?.covered.includes(report)),
      needed: Math.max(errors.length, asRecorded?.counts.get(rule) ?? 0),
    };
  });
}

/**
 * A run can tell nothing of a file that exists but was not checked, or that is missing outside of its paths,
 * as in a sparse checkout.
 */
function talliesOf(run: CheckRun, baseline: BaselineFile, options: BaselineOptions): Tally[] {
  const isDeleted = (path: string): boolean =>
    !existsSync(path) && options.folders.some((folder) => isInside(folder, path));
  return [...new Set([...baseline.entries.keys(), ...run.result.reports.map(({ file }) => file)])]
    .filter((file) => run.checked.has(file) || isDeleted(resolve(baseline.cwd, file)))
    .flatMap((file) => talliesIn(file, run, baseline, options));
}

/**
 * Records or prunes entries, if the options ask for it. Returns the entries that now apply, and the errors.
 */
function updateBaseline(
  tallies: readonly Tally[],
  baseline: BaselineFile,
  { recorded, prunes, conflictOf }: BaselineOptions,
): { entries: Entries; errors: string[] } {
  const entries = new Map(baseline.entries);
  if (recorded.length === 0 && (!prunes || baseline.text === undefined)) return { entries, errors: [] };
  const changes: CountChange[] = [];
  for (const { file, rule, id, isDeleted, isError, errors, needed } of tallies) {
    const own = new Map(entries.get(file));
    const before = own.get(id)?.count ?? 0;
    const isRecorded = recorded.includes(rule);
    if (!isError || !(isRecorded || prunes)) continue;
    const after = Math.max(Math.min(before, needed), isRecorded ? errors.length : 0);
    if (after > 0) own.set(id, { count: after });
    else own.delete(id);
    entries.set(file, own);
    if (after !== before) changes.push({ file, rule, before, after, isDeleted });
  }
  const conflict = conflictOf(changes);
  return conflict === undefined
    ? { entries, errors: writeBaseline(baseline, entries) }
    : { entries: baseline.entries, errors: [conflict] };
}

/**
 * The result without the recorded errors. As in ESLint, a rule that exceeds its count in a file keeps all of
 * its errors there.
 */
export function applyBaseline(run: CheckRun, baseline: BaselineFile, options: BaselineOptions): CheckResult {
  const { result } = run;
  const tallies = talliesOf(run, baseline, options);
  const { entries, errors } = updateBaseline(tallies, baseline, options);
  const notes: Note[] = [...result.notes];
  const hidden = new Set<Report>();
  const pruneCommands = new Set<string>();
  for (const { file, rule, id, isDeleted, isError, errors: found, covered, needed } of tallies) {
    const allowed = entries.get(file)?.get(id)?.count;
    const isExceeded = found.length - covered.length > (allowed ?? 0);
    for (const report of isExceeded ? covered : found) hidden.add(report);
    if (allowed === undefined || (!isError && !options.isESLint)) continue;
    const counts = `${rule} has ${counted(found.length, 'error')}, and ${baseline.location} allows ${allowed}.`;
    if (isExceeded) notes.push({ kind: 'exceeded-suppression', file, message: `${counts} All are shown.` });
    if (needed >= allowed) continue;
    const fails = options.isESLint && !isDeleted;
    // A hook reverts the fixes of a run that fails, after which there is nothing to prune.
    const fixes =
      isError && result.fixed.length > 0 ? ['--dependents', '--fix', ...result.fixed.map(quoted)] : [];
    const command = [options.commands[isError ? 'check' : 'eslint'], '--prune-suppressions', ...fixes].join(
      ' ',
    );
    const advice = fails
      ? `ESLint fails on that. Run \`${command}\`.`
      : 'Run again with --prune-suppressions.';
    notes.push({ kind: 'unused-suppression', file, message: `${counts} ${advice}` });
    if (fails) pruneCommands.add(command);
  }
  const reports = result.reports.filter((report) => !hidden.has(report));
  return {
    ...result,
    reports,
    notes,
    errors: [...result.errors, ...errors],
    baselined: hidden.size,
    ...(pruneCommands.size > 0 && { pruneCommands: [...pruneCommands] }),
  };
}
