/* Finds advice that loses or duplicates records on the path that its own report shows. */
import { diagnosticOf } from '../../src/rules/messages/diagnostics.js';
import { lastSource, type Report } from './lint.js';
import { adviceText } from '../../src/rules/messages/remedies.js';

const COMMIT = /^(?:commit\b|go on to the commit|repeat (?:only )?the commit)/i;
const RESEND = /^(?:resend|retry|repeat the (?:whole )?transaction|(?:begin|send) .* again)/i;

/**
 * Whether a clause of the help gives an instruction. One that is limited to failures before the commit does
 * not count.
 */
const instructs = (help: string, instruction: RegExp): boolean =>
  help
    .split(/[.,;:] (?:(?:or|and|then) )*/)
    .some((clause) => instruction.test(clause) && !clause.includes('only if it failed before the commit'));

/** Whether a help asks for a commit after a failed send, or for a resend after a failed commit. */
export function isHarmful(help: string, steps: readonly string[]): boolean {
  const hasFailed = (operation: RegExp): boolean => steps.some((step) => operation.test(step));
  return (
    (hasFailed(/^(?:the send|the flush|sending the offsets) fails/) && instructs(help, COMMIT)) ||
    (hasFailed(/^the commit fails/) && instructs(help, RESEND))
  );
}

/** The messages with harmful advice, among the reports of the program that was linted last. */
export const harmfulAdviceIn = (reports: readonly Report[]): string[] =>
  reports.flatMap(({ rule, line, column, message }) => {
    const diagnostic = diagnosticOf(lastSource(), { rule, start: { line, column: column - 1 }, message });
    if (!diagnostic) throw new Error(`No diagnostic was recorded for ${rule} on line ${line}`);
    const steps = diagnostic.finding?.traceOf().map((step) => step.message) ?? [];
    return isHarmful(adviceText(diagnostic.help), steps) ? `line ${line}: ${message}` : [];
  });
