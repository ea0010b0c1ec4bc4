import type { Linter } from 'eslint';
import type { Finding } from '../../analysis/result.ts';
import { readSource, realPathOf } from '../../analysis/project/file-system.ts';
import type { Rule } from '../../rules/create-rule.ts';
import { diagnosticOf, type Diagnostic } from '../../rules/messages/diagnostics.ts';
import { actionText, suggestionText } from '../../rules/messages/fix-descriptions.ts';
import { placeRelativeTo } from '../../rules/messages/relative-places.ts';
import { isRelayOrJob } from '../../rules/messages/recovery-advice.ts';
import { adviceText, remediesOf } from '../../rules/messages/remedies.ts';
import { rules, type RuleName } from '../../rules/index.ts';
import { relativePath } from '../../support/relative-path.ts';
import type { LintedFile, SourceFile } from '../source-file.ts';
import { recipePointerFor } from './recipe-pointer.ts';
import { apiToRecreate } from './recreation.ts';
import type { Report, ReportStep } from './result.ts';
import { nameInId } from '../rule-ids.ts';

function traceOf(rule: Rule, finding: Finding, file: SourceFile, { sourceCode }: LintedFile): ReportStep[] {
  return finding.traceOf(rule.namedError?.(finding)).map(({ file: path, line, column, length, message }) => {
    const isOwn = path === realPathOf(file.path);
    const source =
      (isOwn ? sourceCode.lines : readSource(path)?.split(/\r\n|[\r\n\u2028\u2029]/))?.[line - 1] ?? '';
    const endColumn = Math.min(column + length, source.length + 1);
    const shown = isOwn ? file.name : relativePath(path, realPathOf(file.configuration.cwd));
    return { file: shown, line, column, endColumn, message, source };
  });
}

function textsInTimer(
  diagnostic: Diagnostic | undefined,
  cwd: string,
): Pick<Report, 'message' | 'problem' | 'help'> | undefined {
  const texts = diagnostic?.inTimer?.(cwd);
  return texts && { message: texts.message, problem: texts.problem, help: adviceText(texts.help) };
}

/** ESLint's fix and suggestions, with the descriptions and the tiers that its message lacks. */
function fixFieldsOf(
  { fix, suggestions = [] }: Linter.LintMessage,
  rule: Rule | undefined,
  finding: Finding | undefined,
): Pick<Report, 'fix' | 'suggestions' | 'noFixReason' | 'hasNoKnownFix'> {
  const offer = finding && rule?.offerFor?.(finding);
  const { description, suggest = [], refusal, hasNoKnownFix } = offer ?? {};

  return {
    ...(fix && { fix: { ...fix, description: description ? actionText(description) : '' } }),
    suggestions: suggestions.map((suggestion, index) => {
      const offered = suggest[index];
      return {
        description: offered ? suggestionText(offered.description) : suggestion.desc,
        tier: offered?.tier === 'editor' ? 'partial' : 'complete',
        ...suggestion.fix,
      };
    }),
    ...(refusal !== undefined && { noFixReason: refusal }),
    ...(hasNoKnownFix && { hasNoKnownFix }),
  };
}

/** @param invocation - The start of the command that prints a recipe. */
export function reportOf(
  message: Linter.LintMessage,
  file: SourceFile,
  linted: LintedFile,
  invocation: string,
): Report {
  const { line, column, endLine = line, endColumn = column } = message;
  const rule = nameInId(message.ruleId);
  // A comment that names an unknown rule is reported under that name.
  const definition = Object.hasOwn(rules, rule) ? rules[rule as RuleName] : undefined;
  const diagnostic = diagnosticOf(linted.sourceCode, {
    rule,
    start: { line, column: column - 1 },
    message: message.message,
  });
  const finding = definition && diagnostic?.finding;

  const cwd = realPathOf(file.configuration.cwd);
  const texts = diagnostic?.relativeTo?.(cwd) ?? diagnostic;
  const cause = placeRelativeTo(cwd, finding?.remote);
  const help = texts?.help ?? '';
  const remedies = remediesOf(help);
  const asksForRecovery = remedies.includes('recreate') || remedies.includes('exit');
  const hasNextRun = finding && isRelayOrJob(finding) && !finding.isInOneOffScript;
  const recreate = finding && apiToRecreate(finding, remedies);
  return {
    file: file.name,
    line,
    column,
    endLine,
    endColumn,
    rule,
    severity: message.severity === 2 ? 'error' : 'warning',
    message: texts?.message ?? message.message,
    problem: texts?.problem ?? message.message,
    help: adviceText(help),
    ...(cause && { cause: `${cause.file}:${cause.line}` }),
    source: linted.sourceCode.lines[line - 1] ?? '',
    trace: finding ? traceOf(definition, finding, file, linted) : [],
    ...(finding && recipePointerFor(finding, remedies, file, invocation, textsInTimer(diagnostic, cwd))),
    ...(finding?.isInConsumer && remedies.includes('exit') && { exitingConsumer: finding.client }),
    ...(hasNextRun && asksForRecovery && { relay: finding.client }),
    ...(recreate && { recreate }),
    ...fixFieldsOf(message, definition, finding),
  };
}
