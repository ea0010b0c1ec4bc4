/* Runs the rules on the files that pass the gate. */
import { writeFileSync } from 'node:fs';
import type { Linter } from 'eslint';
import type { SkipReason } from '../../analysis/gate.js';
import { analysisOf, skipReasonOf, usesTypes } from '../../analysis/index.js';
import { NAMESPACE, presets, type PresetName } from '../../configs/index.js';
import plugin from '../../index.js';
import type { Configuration } from '../configuration.js';
import type { Progress } from '../progress.js';
import { selectedFiles, type Selection } from '../selected-files.js';
import { contextOf, crashOf, lintSourceFile, type LintedFile, type SourceFile } from '../source-file.js';
import { reasonOf } from '../usage-error.js';
import { coverageOf } from './coverage.js';
import { notesOn } from './notes.js';
import type { CheckResult, FileCoverage, Note, Report } from './result.js';

export interface CheckOptions extends Selection {
  readonly preset: PresetName;
  readonly fix: boolean;
}

/** Why a file need not be parsed. Without types, the gate reads only the text. */
function reasonNotToParse(file: SourceFile): SkipReason | undefined {
  const context = contextOf(file);
  return usesTypes(context)
    ? undefined
    : skipReasonOf({ text: file.text } as LintedFile['sourceCode'], context);
}

function reportOf(message: Linter.LintMessage, file: SourceFile, lines: readonly string[]): Report {
  const { line, column, endLine = line, endColumn = column, fix, suggestions = [] } = message;
  return {
    file: file.name,
    line,
    column,
    endLine,
    endColumn,
    rule: message.ruleId?.slice(file.config.namespace.length + 1) ?? '',
    severity: message.severity === 2 ? 'error' : 'warning',
    message: message.message,
    source: lines[line - 1] ?? '',
    ...(fix ? { fix } : {}),
    suggestions: suggestions.map((suggestion) => ({ description: suggestion.desc, ...suggestion.fix })),
  };
}

/** @throws UsageError if a path matches nothing, or the configuration is wrong. */
export async function checkFiles(
  options: CheckOptions,
  configuration: Configuration,
  progress: Progress,
): Promise<CheckResult> {
  const errors: string[] = [];
  const relevant: SourceFile[] = [];
  const counts = { files: 0, testFiles: 0, suppressed: 0 };
  const count = (reason: SkipReason | undefined): void => {
    counts[reason === 'test-file' ? 'testFiles' : 'files']++;
  };
  for await (const file of selectedFiles(options, configuration, progress)) {
    if (typeof file === 'string') {
      errors.push(file);
      continue;
    }
    try {
      const reason = reasonNotToParse(file);
      if (reason) count(reason);
      else relevant.push(file);
    } catch (error) {
      errors.push(crashOf(file, error).message);
    }
  }

  const severities = Object.fromEntries(
    Object.entries(presets[options.preset]).map(([id, one]) => [id.slice(NAMESPACE.length + 1), one]),
  );
  const reports: Report[] = [];
  const notes: Note[] = [];
  const coverage: FileCoverage[] = [];
  const outputs = new Map<SourceFile, string>();
  for (const [index, file] of relevant.entries()) {
    progress.show('Analysing', index, relevant.length, file.name);
    const linted = lintSourceFile(file, { rules: plugin.rules, severities, fix: options.fix && file.isUtf8 });
    if ('failure' in linted) {
      errors.push(linted.message);
      continue;
    }
    const { sourceCode, context, messages, output } = linted;
    const analysis = analysisOf(sourceCode, context);
    count(skipReasonOf(sourceCode, context));
    counts.suppressed += linted.suppressed.length;
    reports.push(...messages.map((message) => reportOf(message, file, sourceCode.lines)));
    notes.push(...(analysis ? notesOn(file, analysis) : []));
    coverage.push(...(analysis ? coverageOf(file.name, analysis) : []));
    if (output !== undefined) outputs.set(file, output);
    if (options.fix && !file.isUtf8 && messages.some(({ fix }) => fix))
      errors.push(`${file.name}: The file is not fixed, because it is not in UTF-8.`);
  }

  // As in ESLint, files are written last, so that no result depends on the order of the files.
  const fixed: string[] = [];
  for (const [{ path, name }, output] of outputs) {
    try {
      writeFileSync(path, output);
      fixed.push(name);
    } catch (error) {
      errors.push(`${name}: Cannot write the fixes: ${reasonOf(error)}`);
    }
  }
  return { reports, notes, coverage, ...counts, fixed, errors };
}
