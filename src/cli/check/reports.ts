import type { Linter } from 'eslint';
import { reportedFindings } from '../../analysis/index.js';
import { readSource, realPathOf } from '../../modules/file-system.js';
import { rules, type RuleName } from '../../rules/index.js';
import { errorNamedIn } from '../../rules/wording.js';
import { nameOf } from '../paths.js';
import type { LintedFile, SourceFile } from '../source-file.js';
import type { Report, Step } from './result.js';

/** The trace of the finding from which a rule has made a message. */
function traceOf(
  reported: Linter.LintMessage,
  name: string,
  file: SourceFile,
  { sourceCode, context }: LintedFile,
): Step[] {
  // A comment that names an unknown rule is reported under that name.
  if (!Object.hasOwn(rules, name)) return [];
  const rule = rules[name as RuleName];
  const findings = reportedFindings(sourceCode, context).filter(
    ({ kind, node: { loc } }) =>
      rule.kinds.includes(kind) &&
      loc.start.line === reported.line &&
      loc.start.column + 1 === reported.column,
  );
  const finding = findings.find((one) => rule.text(one) === reported.message);
  return (finding?.traceOf(errorNamedIn(reported.message, finding)) ?? []).map(
    ({ file: path, line, column, length, message }) => {
      const isOwn = path === realPathOf(file.path);
      const source =
        (isOwn ? sourceCode.lines : readSource(path)?.split(/\r\n|[\r\n\u2028\u2029]/))?.[line - 1] ?? '';
      const endColumn = Math.min(column + length, source.length + 1);
      const shown = isOwn ? file.name : nameOf(path, realPathOf(file.configuration.cwd));
      return { file: shown, line, column, endColumn, message, source };
    },
  );
}

export function reportOf(message: Linter.LintMessage, file: SourceFile, linted: LintedFile): Report {
  const { line, column, endLine = line, endColumn = column, fix, suggestions = [] } = message;
  const rule = message.ruleId?.slice(file.config.namespace.length + 1) ?? '';
  return {
    file: file.name,
    line,
    column,
    endLine,
    endColumn,
    rule,
    severity: message.severity === 2 ? 'error' : 'warning',
    message: message.message,
    source: linted.sourceCode.lines[line - 1] ?? '',
    trace: traceOf(message, rule, file, linted),
    ...(fix ? { fix } : {}),
    suggestions: suggestions.map((suggestion) => ({ description: suggestion.desc, ...suggestion.fix })),
  };
}
