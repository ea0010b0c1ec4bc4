import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { withVisibleControls } from '../map/control-characters.js';
import type { Io } from './terminal-io.js';
import { reasonOf, UsageError } from './usage-error.js';

/** Writes a command's result to the file of `--output`, or else to standard output. */
export function writeResult(text: string, output: string | undefined, { cwd, stdout }: Io): void {
  if (output === undefined) {
    stdout.write(text);
    return;
  }
  const file = resolve(cwd, output);
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw new UsageError(`Cannot write ${file}: ${reasonOf(error)}`, { cause: error });
  }
}

/** Writes each message as one line of standard error. */
export function writeMessages(messages: Iterable<string>, { stderr }: Io): void {
  for (const message of messages) stderr.write(`${withVisibleControls(message)}\n`);
}
