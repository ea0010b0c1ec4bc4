import type { SourceFile } from '../source-file.js';

/** A file as the analysis sees it. */
export interface Place {
  readonly name: string;
  readonly file: string;
  readonly root: string;
  readonly source: SourceFile;
}

export const lineOfImport = ({ source }: Place, specifier: string): number =>
  source.text.split('\n').findIndex((line) => line.split(/['"`]/).includes(specifier)) + 1;
