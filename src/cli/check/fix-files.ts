/* `--fix`, `--diff` and `--unsafe-fixes`. */
import plugin from '../../index.ts';
import { refresh } from '../../analysis/project/snapshot.ts';
import { lintSourceFile, type SourceFile } from '../source-file.ts';
import { reasonOf } from '../usage-error.ts';
import { allowedIn, type BaselineFile } from './baseline-file.ts';
import type { CheckOptions, CheckRun } from './check-files.ts';
import { replaceFile, withoutInterruption } from './replace-file.ts';
import { reportOf } from './reports.ts';
import { unsafeFixOf, type Note, type Report } from './result.ts';

export interface FileChange {
  readonly file: SourceFile;
  readonly text: string;
  /** A note for each unsafe fix that was applied. It says what is left to do. */
  readonly notes: readonly Note[];
  /** The reports on the new text. */
  readonly remaining: readonly Report[];
}

const MAX_SUGGESTIONS = 100;
/** A fix in one file can uncover a mistake in another. */
const MAX_ROUNDS = 5;

/**
 * Applies the fixes of the rules that `shouldFix` accepts to a file's text. Returns the change, or a message
 * if that fails. Each unsafe fix was verified alone, so the text is linted again after each.
 */
function changeOf(
  file: SourceFile,
  { severitiesIn, unsafeFixes, invocation }: CheckOptions,
  isDryRun: boolean,
  shouldFix: (rule: string) => boolean,
): FileChange | string {
  if (!file.isUtf8) return `${file.name}: The file is not fixed, because it is not in UTF-8.`;
  const notes: Note[] = [];
  const ruleSet = {
    rules: plugin.rules,
    severities: severitiesIn(file),
    fixes: shouldFix,
  };
  // The ranges of ESLint do not count a byte order mark.
  const mark = file.text.startsWith('\uFEFF') ? 1 : 0;
  let { text } = file;
  for (;;) {
    const linted = lintSourceFile({ ...file, text }, ruleSet);
    if ('failure' in linted) return `${linted.message} (after a fix, which is not written)`;
    text = linted.output ?? text;
    const takesSuggestion = (unsafeFixes || file.config.unsafeFixes) && notes.length < MAX_SUGGESTIONS;
    const reports = linted.messages.map((message) => reportOf(message, file, linted, invocation));
    const report = reports.find(
      (candidate) => takesSuggestion && shouldFix(candidate.rule) && unsafeFixOf(candidate),
    );
    const edit = report && unsafeFixOf(report);
    if (!edit) return { file, text, notes, remaining: reports };
    text = text.slice(0, mark + edit.range[0]) + edit.text + text.slice(mark + edit.range[1]);
    notes.push({
      kind: 'unsafe-fix',
      file: file.name,
      line: report.line,
      message: `${isDryRun ? 'Unsafe fix in the patch' : 'Applied an unsafe fix'}: ${edit.description}`,
    });
  }
}

const errorCount = (reports: readonly Report[], rule: string): number =>
  reports.filter((report) => report.rule === rule && report.severity === 'error').length;

/**
 * The change that fixes the new errors of a file, and leaves at least as many errors as the suppressions file
 * records. That file has only counts, so old and new errors of one rule cannot be told apart. If fixing such
 * a rule removes too many, only the rules without an entry are fixed. Undefined if that removes too many too.
 */
function changeKeepingBaseline(
  baseline: BaselineFile,
  file: SourceFile,
  { result }: CheckRun,
  changeWith: (fixes: (rule: string) => boolean) => FileChange | string,
): FileChange | string | undefined {
  const allowed = allowedIn(baseline, file.name, file.config.ruleIds);
  const before = result.reports.filter((report) => report.file === file.name);
  // Whether the change lowers a rule's errors below its recorded count, so that the entry needs pruning.
  const freesEntry = ({ remaining }: FileChange): boolean =>
    [...allowed].some(
      ([rule, count]) => errorCount(remaining, rule) < Math.min(count, errorCount(before, rule)),
    );
  const isUnrecorded = (rule: string): boolean => !allowed.has(rule);
  const isUnrecordedOrExceeded = (rule: string): boolean =>
    isUnrecorded(rule) || errorCount(before, rule) > (allowed.get(rule) ?? 0);
  for (const fixes of [isUnrecordedOrExceeded, isUnrecorded]) {
    const change = changeWith(fixes);
    if (typeof change === 'string' || !freesEntry(change)) return change;
  }
  return undefined;
}

/** Returns the change if it was written, and otherwise why not. */
function write(change: FileChange): FileChange | string {
  const { path, name, text, configuration } = change.file;
  try {
    replaceFile(path, text, change.text, configuration.cwd);
    return change;
  } catch (error) {
    return `${name}: Cannot write the fixes: ${reasonOf(error)}`;
  }
}

/**
 * Fixes what `check` reports. It runs again after the writes, so the result is always about the files as they
 * are on disk.
 *
 * @param baselineToKeep - The suppressions file, if its errors are to be left alone.
 */
export async function fixFiles(
  check: () => Promise<CheckRun>,
  options: CheckOptions,
  isDryRun: boolean,
  baselineToKeep?: BaselineFile,
): Promise<CheckRun & { readonly changes: readonly FileChange[] }> {
  const changes: FileChange[] = [];
  const failures = new Map<string, string>();
  let run = await check();
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const files = run.fixable.filter(({ name }) => !failures.has(name));
    // All changes are computed before the first write, so that none depends on the order of the files.
    const planned = files.flatMap((file) => {
      const changeWith = (fixes: (rule: string) => boolean): FileChange | string =>
        changeOf(file, options, isDryRun, fixes);
      const change = baselineToKeep
        ? changeKeepingBaseline(baselineToKeep, file, run, changeWith)
        : changeWith(() => true);
      const isUnchanged = typeof change === 'object' && change.text === file.text;
      return change === undefined || isUnchanged ? [] : { name: file.name, change };
    });
    await withoutInterruption(() => {
      for (const { name, change } of planned) {
        const outcome = isDryRun || typeof change === 'string' ? change : write(change);
        if (typeof outcome === 'string') failures.set(name, outcome);
        else changes.push(outcome);
      }
    });
    if (isDryRun || planned.length === 0) break;
    refresh();
    run = await check();
  }
  const result = {
    ...run.result,
    notes: [...changes.flatMap(({ notes }) => notes), ...run.result.notes],
    fixed: isDryRun ? [] : [...new Set(changes.map(({ file }) => file.name))],
    errors: [...run.result.errors, ...failures.values()],
  };
  return { ...run, result, changes };
}
