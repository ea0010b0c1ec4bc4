/*
 * `--preset eslint`: finds the transactions that go unchecked because the ESLint configuration does not apply
 * the plugin to their files.
 */
import { analysisOf } from '../../analysis/index.ts';
import { withoutTypes, type Configuration } from '../configuration.ts';
import { parseSourceFile, readSourceFile, reasonNotToParse, type SourceFile } from '../source-file.ts';
import type { Note } from './result.ts';

/** For a TypeScript file with a transaction, which `check` reads with its own parser. */
export const missingParserNote = ({ name }: SourceFile): Note => ({
  kind: 'unmatched',
  file: name,
  message:
    'ESLint itself does not check the transactions of this file, because its configuration has no parser for it. `check` has used its own. Match the file in `files`, with the parser of typescript-eslint.',
});

function hasTransaction(file: SourceFile): boolean {
  if (reasonNotToParse(file)) return false;
  const parsed = parseSourceFile(file);
  if ('failure' in parsed) return false;
  return (analysisOf(parsed.sourceCode, parsed.context)?.sources.length ?? 0) > 0;
}

/**
 * A note for each file with a transaction that gets no rules. One in a global `ignores` gets no note.
 *
 * @param paths - The files for which the configuration turns on none of the plugin's rules.
 */
export async function unmatchedFileNotes(
  paths: readonly string[],
  configuration: Configuration,
): Promise<Note[]> {
  if (!configuration.needsRules || paths.length === 0) return [];
  const withDefaults = await configuration.withDefaults();
  const notes: Note[] = [];
  for (const path of paths) {
    const file = await readSourceFile(path, withDefaults);
    if ('text' in file && hasTransaction({ ...file, config: withoutTypes(file.config) })) {
      notes.push({
        kind: 'unmatched',
        file: file.name,
        message:
          "This file has a transaction that is not checked, because the ESLint configuration turns on none of the plugin's rules for it. Match it in `files`, with a parser if it is TypeScript, or list it in a global `ignores`.",
      });
    }
  }
  return notes;
}
