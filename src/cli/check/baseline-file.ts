/* Reads and writes ESLint's suppressions file: how many errors of each rule a file is allowed. */
import { accessSync, constants, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, resolve, sep } from 'node:path';
import murmurHash from 'imurmurhash';
import { foldersUpTo, isInside } from '../../analysis/project/file-system.ts';
import { relativePath } from '../../support/relative-path.ts';
import { statOf, workingRootOf } from '../paths.ts';
import { reasonOf, UsageError } from '../usage-error.ts';
import { replaceFile } from './replace-file.ts';
import { isOwnId, nameInId, type RuleIds } from '../rule-ids.ts';

const DEFAULT_LOCATION = 'eslint-suppressions.json';

/** About 30 seconds. After 10, the lock of a killed run counts as stale. */
const LOCK_RETRIES = { retries: 120, minTimeout: 10, maxTimeout: 250, randomize: true };

/** By file and rule id. Like those of reports, the file names start at the working directory. */
export type Entries = ReadonlyMap<string, ReadonlyMap<string, { readonly count: number }>>;

export interface BaselineFile {
  readonly cwd: string;
  /** Where the names in the file start: the working directory, or the folder above it that has the file. */
  readonly folder: string;
  readonly location: string;
  /**
   * Whether its names may also start at other folders, as when each package passes
   * `--suppressions-location ../../eslint-suppressions.json`.
   */
  readonly mayHaveForeignNames: boolean;
  /** Undefined if the file does not exist. */
  readonly text: string | undefined;
  readonly entries: Entries;
}

export interface BaselineSearch {
  /** The value of `--suppressions-location`. */
  readonly given: string | undefined;
  /** `--preset eslint`: ESLint looks only in its working directory. */
  readonly isESLint: boolean;
  readonly isRequired: boolean;
}

/** The new count of one entry. 0 removes it. */
export interface NewCount {
  readonly file: string;
  readonly ruleId: string;
  readonly after: number;
}

/** The recorded count of each of the plugin's rules in a file, by the rule's name. */
export const allowedIn = ({ entries }: BaselineFile, file: string, ruleIds: RuleIds): Map<string, number> =>
  new Map(
    [...(entries.get(file) ?? [])]
      .filter(([id]) => isOwnId(ruleIds, id))
      .map(([id, { count }]) => [nameInId(id), count]),
  );

function mapOf<Value>(json: unknown, read: (value: unknown) => Value): Map<string, Value> {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new Error(`Expected an object, but found ${JSON.stringify(json)}.`);
  }
  return new Map(Object.entries(json).map(([key, value]) => [key, read(value)]));
}

function entryOf(json: unknown): { readonly count: number } {
  const entry = json as { readonly count: number } | null;
  if (entry && Number.isInteger(entry.count) && entry.count >= 0) return entry;
  throw new Error(`Expected { "count": N }, but found ${JSON.stringify(json)}.`);
}

/** In a folder, the file has the name that ESLint gives it. */
function fileAt(location: string, cwd: string): string {
  const isFolder = normalize(location).endsWith(sep) || statOf(resolve(cwd, location))?.isDirectory();
  const name = `suppressions_${murmurHash(cwd).result().toString(36)}`;
  return isFolder ? normalize(location + sep + name) : location;
}

/** The nearest folder of the project that has a suppressions file, or else the working directory. */
const folderWithBaseline = (cwd: string): string =>
  [...foldersUpTo(cwd, workingRootOf(cwd))].find((folder) => existsSync(join(folder, DEFAULT_LOCATION))) ??
  cwd;

/** The same entries, with file names that start at another folder. */
function rebased(entries: Entries, from: string, to: string): Entries {
  if (from === to) return entries;
  return new Map([...entries].map(([file, rules]) => [relativePath(resolve(from, file), to), rules]));
}

function contentsOf(
  { cwd, folder, location }: Pick<BaselineFile, 'cwd' | 'folder' | 'location'>,
  isRequired: boolean,
): Pick<BaselineFile, 'text' | 'entries'> {
  const path = resolve(cwd, location);
  const text = isRequired || existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  const entries = mapOf(JSON.parse(text?.trim() ?? '{}'), (rules) => mapOf(rules, entryOf));
  return { text, entries: rebased(entries, folder, cwd) };
}

/** @throws UsageError if the file is malformed, or is required but missing. */
export function readBaseline(cwd: string, { given, isESLint, isRequired }: BaselineSearch): BaselineFile {
  const folder = given === undefined && !isESLint ? folderWithBaseline(cwd) : cwd;
  const location = fileAt(given ?? relativePath(join(folder, DEFAULT_LOCATION), cwd), cwd);
  // In a given folder, each working directory has a file of its own.
  const mayHaveForeignNames = location === given && !isInside(cwd, resolve(cwd, location));
  try {
    return {
      cwd,
      folder,
      location,
      mayHaveForeignNames,
      ...contentsOf({ cwd, folder, location }, isRequired),
    };
  } catch (error) {
    throw new UsageError(`Cannot use the suppressions in ${location}: ${reasonOf(error)}`, { cause: error });
  }
}

export function withCounts(entries: Entries, counts: readonly NewCount[]): Entries {
  const updated = new Map(entries);
  for (const { file, ruleId, after } of counts) {
    const rules = new Map(updated.get(file));
    if (after > 0) rules.set(ruleId, { count: after });
    else rules.delete(ruleId);
    updated.set(file, rules);
  }
  return updated;
}

/** As ESLint writes it, with sorted keys. */
function jsonOf({ cwd, folder }: BaselineFile, entries: Entries): string {
  const sorted = (_: string, value: unknown): unknown =>
    value instanceof Map ? Object.fromEntries([...value].sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  const used = new Map([...entries].filter(([, rules]) => rules.size > 0));
  return JSON.stringify(rebased(used, cwd, folder), sorted, 2);
}

/** Creates the file's folder, and waits for its lock. Returns the function that releases the lock. */
async function lockFile(path: string): Promise<() => Promise<void>> {
  mkdirSync(dirname(path), { recursive: true });
  // The library would retry in a read-only folder too.
  accessSync(dirname(path), constants.W_OK);
  const { default: lockfile } = await import('proper-lockfile');
  return lockfile.lock(path, { realpath: false, retries: LOCK_RETRIES });
}

/**
 * Sets counts in the file as it is now, because runs in other packages may have changed it since it was read.
 * Returns the errors.
 */
export async function writeCounts(baseline: BaselineFile, counts: readonly NewCount[]): Promise<string[]> {
  const { cwd, location } = baseline;
  const path = resolve(cwd, location);
  try {
    const release = await lockFile(path);
    try {
      const { text, entries } = contentsOf(baseline, false);
      const json = jsonOf(baseline, withCounts(entries, counts));
      replaceFile(path, text, text?.endsWith('\n') ? `${json}\n` : json, cwd);
    } finally {
      await release();
    }
    return [];
  } catch (error) {
    return [`${location}: Cannot write the suppressions: ${reasonOf(error)}`];
  }
}
