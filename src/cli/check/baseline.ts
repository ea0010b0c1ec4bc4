/*
 * Compares the errors of a run with the counts in ESLint's suppressions file, and updates those counts.
 *
 *   { "src/orders.js": { "kafka-transactions/no-transactional-send-retry": { "count": 2 } } }
 *
 * - With two such errors in that file, both are hidden.
 * - With three, all three are shown, as in ESLint. Recording the rule raises the count to 3.
 * - With one, it is hidden, and a note says that the count is too high. Pruning lowers it to 1.
 *
 * The file may have been recorded with another preset, in which another rule reports the same mistake. Such
 * an error is hidden too, and its entry is not pruned. recorded-errors.ts finds those errors.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { counted } from '../terminal/counted.ts';
import { isInside } from '../../analysis/project/file-system.ts';
import { quoted } from '../invocation.ts';
import {
  allowedIn,
  withCounts,
  writeCounts,
  type BaselineFile,
  type Entries,
  type NewCount,
} from './baseline-file.ts';
import type { CheckRun } from './check-files.ts';
import { lintWithRecordedRules } from './recorded-errors.ts';
import type { CheckResult, Note, Report } from './result.ts';
import type { Severities } from './severities.ts';
import { DEFAULT_RULE_IDS, idOfRule } from '../rule-ids.ts';

export interface CountChange extends NewCount {
  readonly rule: string;
  readonly before: number;
  /** Whether the source file is gone. */
  readonly isDeleted: boolean;
}

export interface BaselineOptions {
  /** The rules whose errors are to be recorded. */
  readonly recorded: readonly string[];
  /** Whether to lower the counts that are too high. */
  readonly prunes: boolean;
  /** `--pass-on-unpruned-suppressions`: a count that is too high gets only its note. */
  readonly passesUnpruned: boolean;
  /** `--preset eslint`: the run has the same rules and settings as the project's ESLint. */
  readonly isESLint: boolean;
  /** The absolute paths that the arguments name. A missing file counts as deleted only inside of them. */
  readonly folders: readonly string[];
  /** The severities for a deleted file. */
  readonly severities: Severities;
  /** The command lines of this run and of ESLint, to which `--prune-suppressions` can be added. */
  readonly commands: { readonly check: string; readonly eslint: string };
  /** The reason why the changed counts must not be written, if there is one. */
  readonly conflictOf: (changes: readonly CountChange[]) => string | undefined;
}

/** What a run has found for one rule in one file, which is one entry of the suppressions file. */
interface Tally {
  readonly file: string;
  readonly rule: string;
  /** The rule's name with the plugin's prefix, which is the key of the entry. */
  readonly ruleId: string;
  readonly isDeleted: boolean;
  /** Whether the run sets the rule to `error`. If not, it can tell nothing of the entry. */
  readonly isErrorRule: boolean;
  readonly errors: readonly Report[];
  /** Those of `errors` whose mistake is recorded under another rule, which is off in this run. */
  readonly recordedElsewhere: readonly Report[];
  /** The lowest count with which both this run and the preset that has recorded the entry would pass. */
  readonly countInUse: number;
}

function talliesIn(file: string, run: CheckRun, baseline: BaselineFile, options: BaselineOptions): Tally[] {
  const checked = run.checked.get(file);
  // A deleted file has no configuration, so it takes the prefixes of another file.
  const [other] = run.checked.values();
  const ruleIds = checked?.ruleIds ?? { ...(other?.ruleIds ?? DEFAULT_RULE_IDS), enabled: [] };
  const severities = checked?.severities ?? options.severities;
  const allowed = allowedIn(baseline, file, ruleIds);
  const found = run.result.reports.filter((report) => report.file === file && report.severity === 'error');
  const withRecordedRules =
    checked && !options.isESLint ? lintWithRecordedRules(checked, found, allowed) : undefined;
  const rules = new Set([...allowed.keys(), ...found.map(({ rule }) => rule)]);
  return [...rules].map((rule) => {
    const errors = found.filter((report) => report.rule === rule);
    return {
      file,
      rule,
      ruleId: idOfRule(ruleIds, rule, (id) => baseline.entries.get(file)?.has(id) === true),
      isDeleted: !checked,
      isErrorRule: errors.length > 0 || severities[rule] === 'error',
      errors,
      recordedElsewhere: errors.filter((report) => withRecordedRules?.superseded.includes(report)),
      countInUse: Math.max(errors.length, withRecordedRules?.counts.get(rule) ?? 0),
    };
  });
}

/**
 * The tallies of the files that were checked or deleted. A file that is missing outside of the run's paths
 * does not count as deleted, because the checkout may be sparse. Nor does one whose name may start at
 * another folder.
 */
function talliesOf(run: CheckRun, baseline: BaselineFile, options: BaselineOptions): Tally[] {
  const isDeleted = (path: string): boolean =>
    !baseline.mayHaveForeignNames &&
    !existsSync(path) &&
    options.folders.some((folder) => isInside(folder, path));
  return [...new Set([...baseline.entries.keys(), ...run.result.reports.map(({ file }) => file)])]
    .filter((file) => run.checked.has(file) || isDeleted(resolve(baseline.cwd, file)))
    .flatMap((file) => talliesIn(file, run, baseline, options));
}

/** Only recording raises a count. Both recording and pruning lower one that is too high. */
function updatedCount(
  { rule, errors, countInUse }: Tally,
  count: number,
  { mayHaveForeignNames }: BaselineFile,
  { recorded, prunes }: BaselineOptions,
): number {
  const isRecorded = recorded.includes(rule);
  if (isRecorded && errors.length > count) return errors.length;
  // With foreign names, the entry `src/index.js` may be that of another package.
  const lowers = prunes || (isRecorded && !mayHaveForeignNames);
  return lowers ? Math.min(count, countInUse) : count;
}

/**
 * Records or prunes entries, if the options ask for it. Returns the entries that now apply, and the reasons
 * why the file could not be written.
 */
async function updateBaseline(
  tallies: readonly Tally[],
  baseline: BaselineFile,
  options: BaselineOptions,
): Promise<{ entries: Entries; failures: string[] }> {
  const { entries, location, text } = baseline;
  const changes = tallies.flatMap((tally): CountChange[] => {
    const { file, rule, ruleId, isDeleted, isErrorRule } = tally;
    const before = entries.get(file)?.get(ruleId)?.count ?? 0;
    const after = isErrorRule ? updatedCount(tally, before, baseline, options) : before;
    return after === before ? [] : [{ file, rule, ruleId, before, after, isDeleted }];
  });
  const createsFile = text === undefined && options.recorded.length > 0;
  if (changes.length === 0 && !createsFile) return { entries, failures: [] };

  const conflict = options.conflictOf(changes);
  if (conflict !== undefined) return { entries, failures: [`${location}: ${conflict}`] };
  const failures = await writeCounts(baseline, changes);
  return { entries: failures.length > 0 ? entries : withCounts(entries, changes), failures };
}

const isExceeded = ({ errors, recordedElsewhere }: Tally, allowed: number): boolean =>
  errors.length - recordedElsewhere.length > allowed;

/**
 * As in ESLint, a rule that exceeds its count in a file shows all of its errors there. Only those that are
 * recorded under another rule stay hidden.
 */
const hiddenErrorsOf = (tally: Tally, allowed: number): readonly Report[] =>
  isExceeded(tally, allowed) ? tally.recordedElsewhere : tally.errors;

/** The command that prunes a count which is too high, if ESLint fails until that is done. */
function requiredPruneCommand(
  { isErrorRule, isDeleted }: Tally,
  { fixed }: CheckResult,
  { isESLint, commands }: BaselineOptions,
): string | undefined {
  // Only `--preset eslint` shows what ESLint will count, and ESLint does not lint a deleted file.
  if (!isESLint || isDeleted) return undefined;
  if (!isErrorRule) return `${commands.eslint} --prune-suppressions`;
  // A commit hook reverts the fixes of a run that fails, so the command must apply them again.
  const fixes = fixed.length > 0 ? ['--dependents', '--fix', ...fixed.map(quoted)] : [];
  return [commands.check, '--prune-suppressions', ...fixes].join(' ');
}

/** The result without the recorded errors, and with a note on each count that is too low or too high. */
export async function applyBaseline(
  run: CheckRun,
  baseline: BaselineFile,
  options: BaselineOptions,
): Promise<CheckResult> {
  const { result } = run;
  const tallies = talliesOf(run, baseline, options);
  const { entries, failures } = await updateBaseline(tallies, baseline, options);
  const allowedFor = ({ file, ruleId }: Tally): number | undefined => entries.get(file)?.get(ruleId)?.count;
  const hidden = new Set(tallies.flatMap((tally) => hiddenErrorsOf(tally, allowedFor(tally) ?? 0)));

  const notes: Note[] = [...result.notes];
  const pruneCommands = new Set<string>();
  for (const tally of tallies) {
    const { file, rule, errors, isErrorRule, countInUse } = tally;
    const allowed = allowedFor(tally);
    // A rule that is no error in this run may still be one in ESLint, unless the run has ESLint's rules.
    if (allowed === undefined || (!isErrorRule && !options.isESLint)) continue;
    const counts = `${rule} has ${counted(errors.length, 'error')}, and ${baseline.location} allows ${allowed}.`;
    if (isExceeded(tally, allowed)) {
      notes.push({ kind: 'exceeded-suppression', file, message: `${counts} All are shown.` });
    } else if (countInUse < allowed) {
      const command = requiredPruneCommand(tally, result, options);
      const advice = command
        ? `ESLint fails on that. Run \`${command}\`.`
        : 'Run again with --prune-suppressions.';
      notes.push({ kind: 'unused-suppression', file, message: `${counts} ${advice}` });
      if (command && !options.passesUnpruned) pruneCommands.add(command);
    }
  }

  return {
    ...result,
    reports: result.reports.filter((report) => !hidden.has(report)),
    notes,
    errors: [...result.errors, ...failures],
    baselined: hidden.size,
    ...(baseline.folder !== baseline.cwd && { baselineAbove: baseline.location }),
    ...(pruneCommands.size > 0 && { pruneCommands: [...pruneCommands] }),
  };
}
