import { cp, readdir } from 'node:fs/promises';
import path from 'node:path';

/**
 * Whether all is tried, however long it takes: `PROVE=all`. Otherwise a sample is, where all would take
 * minutes.
 */
export const IS_EXHAUSTIVE = process.env['PROVE'] === 'all';

/**
 * One in so many items, or all of them with `PROVE=all`. Tests that pass successive numbers as `turn` cover
 * all items between them.
 */
export const sampleOf = <T>(items: readonly T[], oneIn: number, turn = 0): T[] =>
  items.filter((_, index) => IS_EXHAUSTIVE || (index + turn) % oneIn === 0);

/**
 * Copies one in so many programs of a folder of `tests/corpus/programs`, or all of them with `PROVE=all`.
 * Returns their number.
 */
export async function copyPrograms(folder: string, oneIn: number, target: string): Promise<number> {
  const source = path.join(import.meta.dirname, '../corpus/programs', folder);
  const programs = (await readdir(source, { recursive: true })).filter((name) => /\.[cm]?[jt]s$/.test(name));
  const names = sampleOf(programs.sort(), oneIn);
  for (const name of names) await cp(path.join(source, name), path.join(target, name), { recursive: true });
  return names.length;
}
