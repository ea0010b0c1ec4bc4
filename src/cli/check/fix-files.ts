/* `--fix`, `--diff` and `--unsafe-fixes`. */
import plugin from '../../index.js';
import { refresh } from '../../modules/epoch.js';
import { lintSourceFile, type SourceFile } from '../source-file.js';
import { reasonOf } from '../usage-error.js';
import type { CheckOptions, CheckRun } from './check-files.js';
import { replaceFile } from './replace-file.js';
import { reportOf } from './reports.js';
import { unsafeFixOf, type Note } from './result.js';

export interface FileChange {
  readonly file: SourceFile;
  readonly text: string;
  /** The suggestions that were taken. Each says what is left to do. */
  readonly notes: readonly Note[];
}

const MAX_SUGGESTIONS = 100;
/** A fix in one file can uncover a mistake in another. */
const MAX_ROUNDS = 5;

/** The change to a file, or why there is none. Suggestions are verified alone, so the file is linted again after each. */
function changeOf(
  file: SourceFile,
  { severitiesIn, unsafeFixes }: CheckOptions,
  isDryRun: boolean,
): FileChange | string {
  if (!file.isUtf8) return `${file.name}: The file is not fixed, because it is not in UTF-8.`;
  const notes: Note[] = [];
  const severities = severitiesIn(file);
  const mark = file.text.startsWith('\uFEFF') ? 1 : 0;
  for (let { text } = file; ;) {
    const linted = lintSourceFile({ ...file, text }, { rules: plugin.rules, severities, fix: true });
    if ('failure' in linted) return `${linted.message} (after a fix, which is not written)`;
    text = linted.output ?? text;
    const messages = unsafeFixes && notes.length < MAX_SUGGESTIONS ? linted.messages : [];
    const reports = messages.map((one) => reportOf(one, file, linted));
    const report = reports.find(unsafeFixOf);
    const edit = report && unsafeFixOf(report);
    if (!edit) return { file, text, notes };
    text = text.slice(0, mark + edit.range[0]) + edit.text + text.slice(mark + edit.range[1]);
    notes.push({
      kind: 'unsafe-fix',
      file: file.name,
      line: report.line,
      message: `${isDryRun ? 'Unsafe fix in the patch' : 'Applied an unsafe fix'}: ${edit.description}`,
    });
  }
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

/** Fixes what `check` reports. It runs again after the writes, so the result is always about the files as they are on disk. */
export async function fixFiles(
  check: () => Promise<CheckRun>,
  options: CheckOptions,
  isDryRun: boolean,
): Promise<CheckRun & { readonly changes: readonly FileChange[] }> {
  const changes: FileChange[] = [];
  const failures = new Map<string, string>();
  let run = await check();
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const files = run.fixable.filter(({ name }) => !failures.has(name));
    // All changes are computed before the first write, so that none depends on the order of the files.
    for (const [name, change] of files.map(
      (file) => [file.name, changeOf(file, options, isDryRun)] as const,
    )) {
      const outcome = isDryRun || typeof change === 'string' ? change : write(change);
      if (typeof outcome === 'string') failures.set(name, outcome);
      else changes.push(outcome);
    }
    if (isDryRun || files.length === 0) break;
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
