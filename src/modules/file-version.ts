import { statSync } from 'node:fs';

/** What identifies the content of a file. Undefined if it is not a regular file. */
export function versionOf(file: string): { readonly stamp: string; readonly size: number } | undefined {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    return stats?.isFile()
      ? { stamp: `${stats.mtimeMs} ${stats.ctimeMs} ${stats.size}`, size: stats.size }
      : undefined;
  } catch {
    return undefined;
  }
}
