import type { ParsedFile, SourceFile } from '../source-file.js';

/** A file as the analysis sees it. */
export interface RunFile {
  readonly name: string;
  readonly file: string;
  readonly root: string;
  readonly source: SourceFile;
  /** The file as it was analysed, if it was. */
  readonly linted?: ParsedFile | undefined;
}

export const lineOfImport = ({ source }: RunFile, specifier: string): number =>
  source.text.split('\n').findIndex((line) => line.split(/['"`]/).includes(specifier)) + 1;
