/* Importers are analysed with the saved copy of a file, whose lines may differ from those in an editor. */
import type { Source } from '../../../support/syntax/estree.ts';
import { readSource } from '../../project/file-system.ts';
import { lineKeyOf } from '../line-key.ts';
import type { ExaminedFile } from './importers.ts';

export const isSaved = (file: string, { text }: Source): boolean => readSource(file) === text;

/** The line of the saved file that has the same text. Undefined if that line has been edited or copied. */
export function savedLineOf(file: string, source: Source, line: number): number | undefined {
  if (isSaved(file, source)) return line;
  const wanted = source.lines[line - 1]?.trim();
  const placesIn = (lines: readonly string[]): number[] =>
    lines.flatMap((text, index) => (text.trim() === wanted ? index + 1 : []));
  const now = placesIn(source.lines);
  const saved = placesIn(readSource(file)?.split(/\r\n|[\r\n]/) ?? []);
  // If several lines have this text, the nth of them in the editor is the nth in the saved file.
  return now.length === saved.length ? saved[now.indexOf(line)] : undefined;
}

/** The key that importers have for a line. Undefined if that line of the linted file has unsaved changes. */
export function savedKeyOf({ file, source }: ExaminedFile, key: string): string | undefined {
  if (!source || !key.startsWith(`${file}:`)) return key;
  const line = savedLineOf(file, source, Number(key.slice(file.length + 1)));
  return line === undefined ? undefined : lineKeyOf({ file, line });
}
