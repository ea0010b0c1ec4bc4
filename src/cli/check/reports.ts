import type { Linter } from 'eslint';
import type { LintedFile, SourceFile } from '../source-file.js';
import type { Report } from './result.js';

export function reportOf(message: Linter.LintMessage, file: SourceFile, linted: LintedFile): Report {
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
    source: linted.sourceCode.lines[line - 1] ?? '',
    trace: [],
    ...(fix ? { fix } : {}),
    suggestions: suggestions.map((suggestion) => ({ description: suggestion.desc, ...suggestion.fix })),
  };
}
