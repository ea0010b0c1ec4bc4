import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { withVisibleControls } from './terminal/control-characters.ts';
import type { Io } from './terminal/io.ts';
import { reasonOf, UsageError } from './usage-error.ts';

/**
 * Escapes what a CI runner would execute in a log: `::` at the start of a line, and `##[`, `##vso[` or
 * `##teamcity[` anywhere. One `:` or `#` becomes `\uXXXX`, which in JSON parses to the same string.
 */
const withoutCommands = (text: string): string =>
  text.replaceAll(/^([^\S\n]*):(?=:)/gm, '$1\\u003A').replaceAll(/##(?=\w*\[)/g, '#\\u0023');

/** Joins lines that may contain users' text. */
export const joinedLines = (lines: readonly string[]): string =>
  lines.map((line) => `${withVisibleControls(line)}\n`).join('');

/** Writes a command's result to the file of `--output`, or else to standard output. */
export function writeResult(text: string, output: string | undefined, { cwd, stdout }: Io): void {
  if (output === undefined) {
    stdout.write(withoutCommands(text));
    return;
  }
  const file = resolve(cwd, output);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  } catch (error) {
    throw new UsageError(`Cannot write ${file}: ${reasonOf(error)}`, { cause: error });
  }
}

/** Writes each message as one line of standard error. */
export function writeMessages(messages: readonly string[], { stderr }: Io): void {
  stderr.write(withoutCommands(joinedLines(messages)));
}
