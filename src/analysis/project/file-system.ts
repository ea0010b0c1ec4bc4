/*
 * The file system as the rest of this folder sees it. Each read is an observation (snapshot.ts), and none
 * throws.
 */
import { lstatSync, readdirSync, readFileSync, realpathSync, type Stats } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { MAX_FILE_BYTES } from '../coverage-limits.ts';
import { observed, perSnapshot } from './snapshot.ts';

/**
 * The coarsest step of a file system's clock (FAT). Within it, a second write may leave a file's times as
 * they are.
 */
const CLOCK_STEP_MS = 2000;

const MAX_CHECKSUMS = 50_000;

interface FileEntry {
  readonly kind: 'file';
  /** Identifies the content. */
  readonly stamp: string;
  readonly size: number;
}

/** A folder or a symbolic link. Its stamp is its real path. */
interface PathEntry {
  readonly kind: 'folder' | 'link';
  readonly stamp: string;
}

/** The checksums of the files that were read within a clock step of their last change. */
const checksums = new Map<
  string,
  { readonly times: string; readonly stamp: string; readonly isSettled: boolean }
>();

/**
 * A text that changes with a file's content: normally its times and its size. Until a clock step has passed
 * (`isSettled`), a second write may not change those, so a checksum is added. The checksum is taken once more
 * after that step, and then stays in the stamp, because dropping it would look like another change.
 */
function stampOf(file: string, { mtimeMs, ctimeMs, size }: Stats): string {
  const times = `${mtimeMs} ${ctimeMs} ${size}`;
  const isSettled = Math.abs(Date.now() - ctimeMs) > CLOCK_STEP_MS;
  const known = checksums.get(file);
  if (size > MAX_FILE_BYTES) return times; // a file that is too large to parse gets no checksum
  // The file was not read within a clock step of its last change, so its times are enough.
  if (isSettled && known?.times !== times) return times;
  if (isSettled && known?.isSettled) return known.stamp;
  // Not imported: loading it would add to every start.
  const stamp = `${times} ${process.getBuiltinModule('node:zlib').crc32(readFileSync(file))}`;
  if (checksums.size >= MAX_CHECKSUMS) checksums.clear();
  checksums.set(file, { times, stamp, isSettled });
  return stamp;
}

const entryOf = observed(
  (path): FileEntry | PathEntry | undefined => {
    try {
      const stats = lstatSync(path, { throwIfNoEntry: false });
      if (stats?.isFile()) return { kind: 'file', stamp: stampOf(path, stats), size: stats.size };
      if (stats?.isDirectory()) return { kind: 'folder', stamp: realpathSync.native(path) };
      return stats?.isSymbolicLink() ? { kind: 'link', stamp: realpathSync.native(path) } : undefined;
    } catch {
      return undefined;
    }
  },
  (entry) => entry && entry.kind + entry.stamp,
);

function linkedEntryOf(path: string): FileEntry | PathEntry | undefined {
  const entry = entryOf(path);
  return entry?.kind === 'link' ? entryOf(entry.stamp) : entry;
}

/** What identifies the content of a file. Undefined if it is not a regular file. */
export function versionOf(file: string): FileEntry | undefined {
  const entry = linkedEntryOf(file);
  return entry?.kind === 'file' ? entry : undefined;
}

export const exists = (path: string): boolean => entryOf(path) !== undefined;
export const isFile = (path: string): boolean => linkedEntryOf(path)?.kind === 'file';
export const isFolder = (path: string): boolean => linkedEntryOf(path)?.kind === 'folder';

/** A path without symbolic links. The part of it that does not exist stays as it is. */
export const realPathOf = perSnapshot((path): string => {
  const entry = entryOf(path);
  if (entry && entry.kind !== 'file') return entry.stamp;
  return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
});

/** The selection reads a file many times. The kept texts are dropped when they exceed this length. */
const MAX_KEPT_LENGTH = 16_000_000;

const keptTexts = perSnapshot(() => ({ byFile: new Map<string, string>(), length: 0 }));

/** The text of a file; undefined if it is missing, too large or binary. */
export function readSource(file: string, maxBytes = MAX_FILE_BYTES): string | undefined {
  try {
    if ((versionOf(file)?.size ?? Infinity) > maxBytes) return undefined;
    // There is one store for each snapshot, so the key does not matter.
    const kept = keptTexts('');
    const known = kept.byFile.get(file);
    if (known !== undefined) return known;
    const text = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
    if (text.includes('\0')) return undefined;
    if (kept.length > MAX_KEPT_LENGTH) {
      kept.byFile = new Map();
      kept.length = 0;
    }
    kept.byFile.set(file, text);
    kept.length += text.length;
    return text;
  } catch {
    return undefined;
  }
}

/** The names in a folder, sorted. */
export const namesInFolder = observed(
  (folder): readonly string[] => {
    try {
      return readdirSync(folder).sort();
    } catch {
      return [];
    }
  },
  (names) => names.join('/'),
);

/** The files and folders in a folder, without links. The name of a folder ends with a slash. */
export const entriesIn = observed(
  (folder): readonly string[] => {
    try {
      return readdirSync(folder, { withFileTypes: true })
        .filter((entry) => entry.isDirectory() || entry.isFile())
        .map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name))
        .sort();
    } catch {
      return [];
    }
  },
  (names) => names.join('\0'),
);

export function isInside(folder: string, path: string): boolean {
  if (path.startsWith(folder + sep)) return true;
  const rest = relative(folder, path);
  return !isAbsolute(rest) && rest.split(sep)[0] !== '..';
}

/** A folder and its ancestors, up to a root that contains it or else to the top of the file system. */
export function* foldersUpTo(folder: string, root?: string): Generator<string> {
  for (let at = folder; ; at = dirname(at)) {
    yield at;
    if (at === root || dirname(at) === at) return;
  }
}
