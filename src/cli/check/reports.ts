import type { Linter } from 'eslint';
import { reportedFindings } from '../../analysis/index.js';
import type { Finding } from '../../analysis/result.js';
import { readSource, realPathOf } from '../../analysis/project/file-system.js';
import type { Rule } from '../../rules/create-rule.js';
import { rules, type RuleName } from '../../rules/index.js';
import { relativePath } from '../../support/relative-path.js';
import type { LintedFile, SourceFile } from '../source-file.js';
import { recipePointerFor } from './recipe-pointer.js';
import type { Report, Step } from './result.js';

/** The finding from which a rule has made a message. */
function findingOf(
  reported: Linter.LintMessage,
  rule: Rule,
  { sourceCode, context }: LintedFile,
): Finding | undefined {
  return reportedFindings(sourceCode, context).find(
    (one) =>
      rule.kinds.includes(one.kind) &&
      one.node.loc.start.line === reported.line &&
      one.node.loc.start.column + 1 === reported.column &&
      rule.text(one) === reported.message,
  );
}

function traceOf(rule: Rule, finding: Finding, file: SourceFile, { sourceCode }: LintedFile): Step[] {
  return finding.traceOf(rule.namedError?.(finding)).map(({ file: path, line, column, length, message }) => {
    const isOwn = path === realPathOf(file.path);
    const source =
      (isOwn ? sourceCode.lines : readSource(path)?.split(/\r\n|[\r\n\u2028\u2029]/))?.[line - 1] ?? '';
    const endColumn = Math.min(column + length, source.length + 1);
    const shown = isOwn ? file.name : relativePath(path, realPathOf(file.configuration.cwd));
    return { file: shown, line, column, endColumn, message, source };
  });
}

/** @param invocation - The start of the command that prints a recipe. */
export function reportOf(
  message: Linter.LintMessage,
  file: SourceFile,
  linted: LintedFile,
  invocation: string,
): Report {
  const { line, column, endLine = line, endColumn = column, fix, suggestions = [] } = message;
  const rule = message.ruleId?.slice(file.config.namespace.length + 1) ?? '';
  // A comment that names an unknown rule is reported under that name.
  const own = Object.hasOwn(rules, rule) ? rules[rule as RuleName] : undefined;
  const finding = own && findingOf(message, own, linted);
  const { suggest = [], refusal } = (finding && own.offerFor?.(finding)) ?? {};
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
    trace: finding ? traceOf(own, finding, file, linted) : [],
    ...(finding && recipePointerFor(finding, file, invocation)),
    ...(fix && { fix: { ...fix, description: (finding && own.fixText?.(finding)) ?? '' } }),
    suggestions: suggestions.map((suggestion, index) => ({
      description: suggestion.desc,
      tier: suggest[index]?.tier === 'partial' ? 'partial' : 'complete',
      ...suggestion.fix,
    })),
    ...(refusal !== undefined && { noFixReason: refusal }),
  };
}
