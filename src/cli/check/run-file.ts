import type { SearchedFile } from '../../analysis/results/notes/unfollowed-calls.ts';
import { parseSourceFile, type SourceFile } from '../source-file.ts';

/** A file as the analysis sees it. */
export interface RunFile {
  /** Relative to the working directory. */
  readonly name: string;
  /** The real path. */
  readonly file: string;
  /** The root of its project. */
  readonly root: string;
  readonly source: SourceFile;
}

export const searchedFileOf = ({ source, root }: RunFile): SearchedFile => ({
  text: source.text,
  root,
  parse() {
    const parsed = parseSourceFile(source);
    return 'failure' in parsed ? undefined : parsed.sourceCode;
  },
});

/** The first line that has the specifier in quotes, or 0 if none has. */
export const lineOfImport = ({ source }: RunFile, specifier: string): number =>
  source.text.split('\n').findIndex((line) => line.split(/['"`]/).includes(specifier)) + 1;
