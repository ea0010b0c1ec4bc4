/* ESLint's suppressions file: how many errors of each rule a file is allowed. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { NAMESPACE } from '../../configs/index.js';
import { counted } from '../../map/words.js';
import { reasonOf, UsageError } from '../usage-error.js';
import type { CheckRun } from './check-files.js';
import { replaceFile } from './replace-file.js';
import type { CheckResult, Note, Report } from './result.js';

export interface BaselineOptions {
  readonly cwd: string;
  readonly location: string | undefined;
  /** The rules that the run sets to `error`. The entries of all others are left as they are. */
  readonly rules: readonly string[];
  /** The rules whose errors are to be recorded. */
  readonly recorded: readonly string[];
  readonly prunes: boolean;
}

interface Baseline extends BaselineOptions {
  readonly location: string;
  readonly text: string | undefined;
  /** By file and rule id. */
  readonly entries: Map<string, Map<string, { readonly count: number }>>;
}

function mapOf<Value>(json: unknown, read: (value: unknown) => Value): Map<string, Value> {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw new Error(`Expected an object, but found ${JSON.stringify(json)}.`);
  return new Map(Object.entries(json).map(([key, value]) => [key, read(value)]));
}

function entryOf(json: unknown): { readonly count: number } {
  const entry = json as { readonly count: number } | null;
  if (entry && Number.isInteger(entry.count) && entry.count >= 0) return entry;
  throw new Error(`Expected { "count": N }, but found ${JSON.stringify(json)}.`);
}

/** @throws UsageError if the file is malformed, or is named but missing. */
export function readBaseline(options: BaselineOptions): Baseline {
  const { cwd, location = 'eslint-suppressions.json', recorded } = options;
  const path = resolve(cwd, location);
  const isRequired = options.location !== undefined && recorded.length === 0;
  try {
    const text = isRequired || existsSync(path) ? readFileSync(path, 'utf8') : undefined;
    const entries = mapOf(JSON.parse(text?.trim() ?? '{}'), (rules) => mapOf(rules, entryOf));
    return { ...options, location, text, entries };
  } catch (error) {
    throw new UsageError(`Cannot use the suppressions in ${location}: ${reasonOf(error)}`, { cause: error });
  }
}

/** Writes the file as ESLint does, with sorted keys. Returns the errors. */
function writeBaseline({ cwd, location, text, entries }: Baseline): string[] {
  const sorted = (_: string, value: unknown): unknown =>
    value instanceof Map ? Object.fromEntries([...value].sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  const json = JSON.stringify(new Map([...entries].filter(([, rules]) => rules.size > 0)), sorted, 2);
  const path = resolve(cwd, location);
  try {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, text, text?.endsWith('\n') ? `${json}\n` : json, cwd);
    return [];
  } catch (error) {
    return [`${location}: Cannot write the suppressions: ${reasonOf(error)}`];
  }
}

/** The errors for each entry that the run can judge. It can tell nothing of a file that exists but was not checked. */
function* errorsByEntry(
  { result, namespaces }: CheckRun,
  { cwd, entries, rules }: Baseline,
): Generator<{ file: string; rule: string; id: string; errors: Report[] }> {
  for (const file of new Set([...entries.keys(), ...result.reports.map((report) => report.file)])) {
    if (!namespaces.has(file) && existsSync(resolve(cwd, file))) continue;
    const inFile = result.reports.filter((report) => report.file === file && report.severity === 'error');
    for (const rule of new Set([...rules, ...inFile.map((report) => report.rule)])) {
      const id = `${namespaces.get(file) ?? NAMESPACE}/${rule}`;
      yield { file, rule, id, errors: inFile.filter((report) => report.rule === rule) };
    }
  }
}

/** Records or prunes entries, if the options ask for it. Returns the errors. */
function updateBaseline(run: CheckRun, baseline: Baseline): string[] {
  const { entries, recorded, prunes, text } = baseline;
  if (recorded.length === 0 && (!prunes || text === undefined)) return [];
  for (const { file, rule, id, errors } of errorsByEntry(run, baseline)) {
    const own = new Map(entries.get(file));
    const count = errors.length;
    if (!recorded.includes(rule) && !(prunes && count < (own.get(id)?.count ?? 0))) continue;
    if (count > 0) own.set(id, { count });
    else own.delete(id);
    entries.set(file, own);
  }
  return writeBaseline(baseline);
}

/** The result without the recorded errors. As in ESLint, a rule that exceeds its count in a file keeps all of its errors there. */
export function applyBaseline(run: CheckRun, baseline: Baseline): CheckResult {
  const { result } = run;
  const errors = [...result.errors, ...updateBaseline(run, baseline)];
  const notes: Note[] = [...result.notes];
  const hidden = new Set<Report>();
  for (const { file, rule, id, errors: found } of errorsByEntry(run, baseline)) {
    const allowed = baseline.entries.get(file)?.get(id)?.count;
    if (allowed === undefined) continue;
    const counts = `${rule} has ${counted(found.length, 'error')}, and ${baseline.location} allows ${allowed}.`;
    if (found.length > allowed)
      notes.push({ kind: 'exceeded-suppression', file, message: `${counts} All are shown.` });
    else for (const report of found) hidden.add(report);
    if (found.length < allowed)
      notes.push({ kind: 'unused-suppression', file, message: `${counts} Run --prune-suppressions.` });
  }
  const reports = result.reports.filter((report) => !hidden.has(report));
  return { ...result, reports, notes, errors, baselined: hidden.size };
}
