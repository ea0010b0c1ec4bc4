import { resolve } from 'node:path';
import manifest from '../../../../package.json' with { type: 'json' };
import { relativePath } from '../../../support/relative-path.ts';
import { joinedLines, writeMessages, writeResult } from '../../output.ts';
import { repositoryOf } from '../../paths.ts';
import { wantsColor, widthOf, type Io } from '../../terminal/io.ts';
import { painter } from '../../terminal/paint.ts';
import { githubText } from './github.ts';
import { gitlabIssues } from './gitlab.ts';
import { isReportOf } from '../notes/advisory-rules.ts';
import { printablePatch } from './patch.ts';
import type { CheckResult } from '../result.ts';
import { sarifLog } from './sarif.ts';
import { summaryOf } from './summary.ts';
import { conciseText, noteLines, terminalText } from './terminal.ts';

export const FORMATS = ['terminal', 'concise', 'json', 'sarif', 'github', 'gitlab'] as const;
const JSON_SCHEMA_VERSION = 1;

interface PrintOptions {
  readonly format: (typeof FORMATS)[number] | 'diff';
  readonly patch: string;
  readonly output?: string | undefined;
  readonly color?: boolean | undefined;
}

const INTERNAL_FIELDS: readonly string[] = [
  'asWarning',
  'exitingConsumer',
  'hasNoKnownFix',
  'producerKey',
  'relay',
];

const withoutInternals = (key: string, value: unknown): unknown =>
  INTERNAL_FIELDS.includes(key) ? undefined : value;

/** JSON.stringify escapes only the C0 controls; the \uXXXX form of the others parses to the same string. */
const jsonText = (value: object): string =>
  joinedLines(JSON.stringify(value, withoutInternals, 2).split('\n'));

export function printResult(all: CheckResult, { format, patch, output, color }: PrintOptions, io: Io): void {
  // A note that repeats a report is kept only in the JSON format.
  const notes = all.notes.filter(
    (note) =>
      !all.reports.some(({ file, message }) => file === note.file && message === note.message) &&
      !all.reports.some((report) => isReportOf(note, report)),
  );
  const result = { ...all, notes };
  const root = repositoryOf(io.cwd) ?? io.cwd;
  const pathOf = (file: string): string => relativePath(resolve(io.cwd, file), root);
  const isPrinted = output === undefined;
  const paint = painter(isPrinted && wantsColor(color, io));
  const text = {
    terminal: () => terminalText(result, widthOf(io), paint, io.invocation),
    concise: () => conciseText(result, paint),
    json: () => jsonText({ schema: JSON_SCHEMA_VERSION, version: manifest.version, ...all }),
    sarif: () => jsonText(sarifLog(result, pathOf)),
    github: () => githubText(result, pathOf),
    gitlab: () => jsonText(gitlabIssues(result, pathOf)),
    diff: () => (isPrinted ? printablePatch(patch, paint) : patch),
  }[format]();
  // These formats show the notes themselves. With any other, or with --output, the notes go to stderr.
  const isForReader = isPrinted && ['terminal', 'concise', 'github'].includes(format);
  // `writeResult` would escape the workflow commands. The annotations already include the errors.
  if (isPrinted && format === 'github') {
    io.stdout.write(text);
  } else {
    writeResult(text, output, io);
    writeMessages([...(isForReader ? [] : noteLines(result)), ...result.errors], io);
  }
  // Every run ends with the summary. It stays out of a document that a program reads.
  (isPrinted && !isForReader ? io.stderr : io.stdout).write(joinedLines(summaryOf(result)));
}
