import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { CONFIGURATION_OPTIONS, loadConfiguration, sourcesText } from '../configuration.ts';
import { explainedFile } from './explain-file.ts';
import { explanationLines } from './explain-text.ts';
import { EXPLAIN_HELP } from '../help.ts';
import { parsed } from '../options.ts';
import { joinedLines, writeMessages, writeResult } from '../output.ts';
import { argumentPathOf } from '../paths.ts';
import { readSourceFile } from '../source-file.ts';
import type { Io } from '../terminal/io.ts';
import { UsageError } from '../usage-error.ts';

const OPTIONS = {
  ir: { type: 'boolean' },
  ...CONFIGURATION_OPTIONS,
} as const;

/** Splits `FILE:LINE`. A column is allowed, so that the place of a report can be pasted. */
function parseLocation(argument: string, cwd: string): { path: string; line: number | undefined } {
  const match = existsSync(resolve(cwd, argument)) ? null : /^(.+?):(\d+)(?::\d+)?$/s.exec(argument);
  const name = match?.[1] ?? argument;
  const path = argumentPathOf(name, cwd);
  if (!existsSync(path)) throw new UsageError(`There is no file '${name}'.`);
  if (!statSync(path).isFile()) throw new UsageError(`'${name}' is not a file.`);
  return { path, line: match ? Number(match[2]) : undefined };
}

/** `kafka-transactions explain`: returns the exit code. */
export async function explainCommand(args: readonly string[], io: Io): Promise<number> {
  const { values, positionals } = parsed(args, OPTIONS, EXPLAIN_HELP);
  const [argument] = positionals;
  if (argument === undefined || positionals.length > 1) {
    throw new UsageError('Name one file, as FILE or FILE:LINE.');
  }
  const { path, line } = parseLocation(argument, io.cwd);
  const configuration = await loadConfiguration({ ...values, cwd: io.cwd });
  const file = await readSourceFile(path, configuration, /* isWanted */ true);
  writeMessages([...configuration.warnings], io);
  if ('kind' in file) {
    writeMessages([`${file.file}: ${file.message}`], io);
    // For a generated file the message is the explanation. An ignored file could not be examined at all.
    return file.kind === 'ignored' ? 2 : 0;
  }
  const explained = 'failure' in file ? file : explainedFile(file, line, values.ir ?? false);
  if ('failure' in explained) {
    writeMessages([explained.message], io);
    return 2;
  }
  writeResult(joinedLines([...explanationLines(explained), '', sourcesText(configuration)]), undefined, io);
  const reports = [
    ...explained.transactions.flatMap((transaction) => transaction.reports),
    ...explained.others,
  ];
  return reports.some(({ suppressed }) => !suppressed) ? 1 : 0;
}
