import { lint } from './lint.ts';

export const RESEND = 'no-transactional-send-retry';
export const SECOND_ABORT = 'no-abortable-handling-around-abort';
export const SWALLOWED = 'require-application-recoverable-path';
export const MAIN_RULES = [RESEND, SECOND_ABORT, SWALLOWED];

/** The main rules that report in a program, in the order of {@link MAIN_RULES}. */
export function mainRulesIn(code: string, file = 'program.ts'): string[] {
  const reports = lint(code, file, 'recommended');
  return MAIN_RULES.filter((main) => reports.some(({ rule }) => rule === main));
}

/** A transaction in the Java client's API, whose `catch (e)` has the given body. */
export const javaTransaction = (handler: string): string => `export async function publish(record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
    await producer.commitTransaction();
  } catch (e) {
    ${handler}
  }
}`;

export const RESEND_OR_LOG = `if (e instanceof TimeoutException) await producer.send(record);
    else console.error(e);`;

export const replacementAdvice = (close: 'close' | 'disconnect'): string =>
  `replace the producer: ${close} it, ignoring errors, and create a new one when the next transaction starts.`;

export const swallowedMessage = (method: string, line = 4): string =>
  `This handler swallows application-recoverable errors from \`${method}()\` (line ${line}), which leave the producer unusable.`;
