import type { SearchedFile } from '../../analysis/results/notes/unfollowed-calls.js';
import { parseSourceFile, type ParsedFile, type SourceFile } from '../source-file.js';

/** A file as the analysis sees it. */
export interface RunFile {
  /** Relative to the working directory. */
  readonly name: string;
  /** The real path. */
  readonly file: string;
  /** The root of its project. */
  readonly root: string;
  readonly source: SourceFile;
  /** The file as it was analysed, if it was. */
  readonly linted?: ParsedFile | undefined;
}

export const searchedFileOf = ({ source, linted, root }: RunFile): SearchedFile => ({
  text: source.text,
  root,
  parse() {
    const parsed = linted ?? parseSourceFile(source);
    return 'failure' in parsed ? undefined : parsed.sourceCode;
  },
});

/** The first line that has the specifier in quotes, or 0 if none has. */
export const lineOfImport = ({ source }: RunFile, specifier: string): number =>
  source.text.split('\n').findIndex((line) => line.split(/['"`]/).includes(specifier)) + 1;
