/* Reads and writes ESLint's suppressions file: how many errors of each rule a file is allowed. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, resolve, sep } from 'node:path';
import murmurHash from 'imurmurhash';
import { foldersUpTo } from '../../analysis/project/file-system.js';
import { relativePath } from '../../support/relative-path.js';
import { statOf, workingRootOf } from '../paths.js';
import { reasonOf, UsageError } from '../usage-error.js';
import { replaceFile } from './replace-file.js';
import { isOwnId, nameInId, type RuleIds } from '../rule-ids.js';

const DEFAULT_LOCATION = 'eslint-suppressions.json';

/** By file and rule id. Like those of reports, the file names start at the working directory. */
export type Entries = ReadonlyMap<string, ReadonlyMap<string, { readonly count: number }>>;

export interface BaselineFile {
  readonly cwd: string;
  /** Where the names in the file start: the working directory, or the folder above it that has the file. */
  readonly folder: string;
  readonly location: string;
  /** Undefined if the file does not exist. */
  readonly text: string | undefined;
  readonly entries: Entries;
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

/**
 * @param given - The value of `--suppressions-location`.
 * @throws UsageError if the file is malformed, or is required but missing.
 */
export function readBaseline(given: string | undefined, cwd: string, isRequired: boolean): BaselineFile {
  const folder = given === undefined ? folderWithBaseline(cwd) : cwd;
  const location = fileAt(given ?? relativePath(join(folder, DEFAULT_LOCATION), cwd), cwd);
  const path = resolve(cwd, location);
  try {
    const text = isRequired || existsSync(path) ? readFileSync(path, 'utf8') : undefined;
    const entries = mapOf(JSON.parse(text?.trim() ?? '{}'), (rules) => mapOf(rules, entryOf));
    return { cwd, folder, location, text, entries: rebased(entries, folder, cwd) };
  } catch (error) {
    throw new UsageError(`Cannot use the suppressions in ${location}: ${reasonOf(error)}`, { cause: error });
  }
}

/** Writes the file as ESLint does, with sorted keys. Returns the errors. */
export function writeBaseline({ cwd, folder, location, text }: BaselineFile, entries: Entries): string[] {
  const sorted = (_: string, value: unknown): unknown =>
    value instanceof Map ? Object.fromEntries([...value].sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  const used = new Map([...entries].filter(([, rules]) => rules.size > 0));
  const json = JSON.stringify(rebased(used, cwd, folder), sorted, 2);
  const path = resolve(cwd, location);
  try {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, text, text?.endsWith('\n') ? `${json}\n` : json, cwd);
    return [];
  } catch (error) {
    return [`${location}: Cannot write the suppressions: ${reasonOf(error)}`];
  }
}
