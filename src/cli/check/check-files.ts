/* Runs the rules on the files that pass the gate. Nothing is written. */
import type { SkipReason } from '../../analysis/gate.js';
import { analysisOf, skipReasonOf, usesTypes } from '../../analysis/index.js';
import plugin from '../../index.js';
import type { Configuration } from '../configuration.js';
import type { Progress } from '../progress.js';
import { outdatedRunnerNotes } from '../runner-notes.js';
import { selectedFiles, type Selection } from '../selected-files.js';
import {
  contextOf,
  crashOf,
  lintSourceFile,
  skippedFile,
  type LintedFile,
  type SourceFile,
} from '../source-file.js';
import { coverageOf } from './coverage.js';
import { keptProducerNotes } from './kept-producers.js';
import { reportOf } from './reports.js';
import type { CheckResult, FileCoverage, Note, Report } from './result.js';
import type { Severities } from './severities.js';

export interface CheckOptions extends Selection {
  readonly severitiesIn: (file?: SourceFile) => Severities;
  readonly unsafeFixes: boolean;
}

export interface CheckedFile {
  /** The plugin's namespace in the file. */
  readonly namespace: string;
  readonly severities: Severities;
  /** Undefined if the file was not analysed. */
  readonly source: SourceFile | undefined;
}

export interface CheckRun {
  readonly result: CheckResult;
  /** By name. */
  readonly checked: ReadonlyMap<string, CheckedFile>;
  /** The reports that comments turn off. */
  readonly comments: readonly Pick<Report, 'file' | 'line' | 'rule'>[];
  /** The files with a report that `--fix` would take. */
  readonly fixable: readonly SourceFile[];
}

/** Why a file need not be parsed. Without types, the gate reads only the text. */
function reasonNotToParse(file: SourceFile): SkipReason | undefined {
  const context = contextOf(file);
  return usesTypes(context)
    ? undefined
    : skipReasonOf({ text: file.text } as LintedFile['sourceCode'], context);
}

/** @throws UsageError if a path matches nothing, or the configuration is wrong. */
export async function checkFiles(
  options: CheckOptions,
  configuration: Configuration,
  progress: Progress,
): Promise<CheckRun> {
  const errors: string[] = [];
  const notes: Note[] = [];
  const relevant: SourceFile[] = [];
  const checked = new Map<string, CheckedFile>();
  const comments: Pick<Report, 'file' | 'line' | 'rule'>[] = [];
  const counts = { testFiles: 0, suppressed: 0, baselined: 0, hiddenWarnings: 0 };
  const count = (file: SourceFile, reason: SkipReason | undefined): void => {
    const {
      name,
      config: { namespace },
    } = file;
    if (reason === 'test-file') counts.testFiles++;
    else if (reason === 'compiled') notes.push(skippedFile(name, reason));
    else
      checked.set(name, {
        namespace,
        severities: options.severitiesIn(file),
        source: reason ? undefined : file,
      });
  };
  for await (const file of selectedFiles(options, configuration, progress)) {
    if (typeof file === 'string') errors.push(file);
    else if ('kind' in file) notes.push(file);
    else
      try {
        const reason = reasonNotToParse(file);
        notes.push(...outdatedRunnerNotes(file));
        if (reason) count(file, reason);
        else relevant.push(file);
      } catch (error) {
        errors.push(crashOf(file, error).message);
      }
  }

  const reports: Report[] = [];
  const coverage: FileCoverage[] = [];
  const fixable: SourceFile[] = [];
  for (const [index, file] of relevant.entries()) {
    progress.show('Analysing', index, relevant.length, file.name);
    const linted = lintSourceFile(file, { rules: plugin.rules, severities: options.severitiesIn(file) });
    if ('failure' in linted) {
      errors.push(linted.message);
      continue;
    }
    const { sourceCode, context, messages } = linted;
    const analysis = analysisOf(sourceCode, context);
    count(file, skipReasonOf(sourceCode, context));
    counts.suppressed += linted.suppressed.length;
    comments.push(...linted.suppressed.map((message) => reportOf(message, file, linted)));
    reports.push(...messages.map((message) => reportOf(message, file, linted)));
    notes.push(...(analysis ? keptProducerNotes(file, analysis) : []));
    coverage.push(...(analysis ? coverageOf(file.name, analysis) : []));
    if (messages.some(({ fix, suggestions }) => fix ?? (options.unsafeFixes && suggestions)))
      fixable.push(file);
  }
  const result = { reports, notes, coverage, files: checked.size, ...counts, fixed: [], errors };
  return { result, checked, comments, fixable };
}
