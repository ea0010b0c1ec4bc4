import { relative, sep } from 'node:path';

/** A path with forward slashes, on every platform. */
export const withForwardSlashes = (path: string): string => path.replaceAll(sep, '/');

/** A path relative to a folder, with forward slashes. */
export const relativePath = (path: string, folder: string): string =>
  withForwardSlashes(relative(folder, path));
