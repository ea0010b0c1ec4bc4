/* Finds advice that loses or duplicates records on the path that its own report shows. */
import { diagnosticOf } from '../../src/rules/messages/diagnostics.ts';
import { lastSource, type Report } from './lint.ts';
import { remediesOf, type Advice } from '../../src/rules/messages/remedies.ts';
import type { Finding } from '../../src/analysis/result.ts';

/** Whether a help asks for a commit after a failed send, or for a resend after a failed commit. */
export function isHarmful(help: Advice, failures: readonly Finding['failure'][]): boolean {
  const remedies = remediesOf(help);
  return (
    (remedies.includes('commit') && (failures.includes('send') || failures.includes('sendOffsets'))) ||
    (remedies.includes('resend') && failures.includes('commit'))
  );
}

/** The first failure on a finding's path, and the one that it is about. */
const failuresOf = ({ failure, error, operation }: Finding): Finding['failure'][] =>
  error === undefined ? [failure] : [failure, operation];

/** The messages with harmful advice, among the reports of the program that was linted last. */
export const harmfulAdviceIn = (reports: readonly Report[]): string[] =>
  reports.flatMap(({ rule, line, column, message }) => {
    const diagnostic = diagnosticOf(lastSource(), { rule, start: { line, column: column - 1 }, message });
    if (!diagnostic) throw new Error(`No diagnostic was recorded for ${rule} on line ${line}`);
    const { help, finding } = diagnostic;
    return finding && isHarmful(help, failuresOf(finding)) ? `line ${line}: ${message}` : [];
  });
