/* Reads dependencies from disk, and scans their text. Nothing is parsed here. */
import { readFileSync } from 'node:fs';
import { isClientPackage } from '../clients/packages.js';
import { spellsOperation } from './api-spelling.js';
import { perEpoch } from './epoch.js';
import { versionOf } from './file-version.js';
import { resolveSpecifier } from './resolver.js';

/** A dependency that is larger than this is not parsed. */
export const MAX_FILE_BYTES = 1_000_000;
/** One that is larger than this is not even scanned. */
const MAX_SCANNED_BYTES = 20_000_000;
const MAX_CACHED_SCANS = 20_000;

/** The text of a source file; undefined if it is missing, too large or binary. */
export function readSource(file: string, maxBytes = MAX_FILE_BYTES): string | undefined {
  try {
    if ((versionOf(file)?.size ?? Infinity) > maxBytes) return undefined;
    const text = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
    return text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}

export interface Scan {
  readonly specifiers: readonly string[];
  /** The beginnings of its `export` statements, which have the exported names. */
  readonly exports: string;
  /** The specifiers of `export * from`. */
  readonly reexports: readonly string[];
  readonly importsClient: boolean;
  /** It may begin or end a Kafka transaction. */
  readonly spellsOperation: boolean;
}

const SPECIFIER = /\b(?:from|import|require)\s*(?:\(\s*)?['"]([^'"\n]+)['"]/g;
const EXPORT = /\bexport\s*(?:(?:type|const|let|var)\s*)?\{[^{}]*\}|\bexport\s[^\n(;'"]{1,200}/g;
const REEXPORT = /\bexport\s*(?:type\s*)?\*\s*from\s*['"]([^'"\n]+)['"]/g;

/** A substring would keep the whole text in memory. */
const copyOf = (part: string): string => Buffer.from(part).toString();

const capturesOf = (text: string, pattern: RegExp): string[] => [
  ...new Set(Array.from(text.matchAll(pattern), ([, captured = '']) => copyOf(captured))),
];

export const specifiersIn = (text: string): string[] => capturesOf(text, SPECIFIER);

function scanText(text: string): Scan {
  const specifiers = specifiersIn(text);
  const importsClient = specifiers.some((specifier) => isClientPackage(specifier));
  return {
    specifiers,
    exports: copyOf(text.match(EXPORT)?.join(' ') ?? ''),
    reexports: capturesOf(text, REEXPORT),
    importsClient,
    spellsOperation: spellsOperation(text, importsClient),
  };
}

const scans = new Map<string, { readonly stamp: string | undefined; readonly scan: Scan }>();

export const scanFile = perEpoch((file: string): Scan => {
  const stamp = versionOf(file)?.stamp;
  const known = scans.get(file);
  if (known && known.stamp === stamp) return known.scan;
  if (scans.size >= MAX_CACHED_SCANS) scans.clear();
  const scan = scanText(readSource(file, MAX_SCANNED_BYTES) ?? '');
  scans.set(file, { stamp, scan });
  return scan;
});

/** The project's files that some specifiers name. */
export function importedFiles(specifiers: readonly string[], file: string, root: string): string[] {
  return specifiers.flatMap((specifier) => {
    const target = resolveSpecifier(specifier, file, root);
    return target.kind === 'file' ? [target.file] : [];
  });
}

export const dependenciesOf = perEpoch((file: string, root: string): readonly string[] =>
  importedFiles(scanFile(file).specifiers, file, root),
);

const reexportedBy = perEpoch((file: string, root: string): readonly string[] =>
  importedFiles(scanFile(file).reexports, file, root),
);

/** The files whose own `export` statements may declare an export of a file, through `export *` too. */
export function filesExporting(file: string, name: string, root: string): string[] {
  const visited = new Set([file]);
  const found: string[] = [];
  for (const at of visited) {
    if (mentionedIn(scanFile(at).exports, [name]).length > 0) found.push(at);
    for (const next of reexportedBy(at, root)) visited.add(next);
  }
  return found;
}

const verdicts = perEpoch<[], Map<string, boolean>>(() => new Map());

/** Whether a file, or one that it imports directly or indirectly, has a property. */
export function reaches(file: string, root: string, property: 'importsClient' | 'spellsOperation'): boolean {
  const known = verdicts(`${property} ${root}`);
  const importers = new Map<string, string | undefined>([[file, undefined]]);
  for (const [at] of importers) {
    const verdict = known.get(at);
    if (verdict === false) continue;
    if (verdict ?? scanFile(at)[property]) {
      for (let on: string | undefined = at; on !== undefined; on = importers.get(on)) known.set(on, true);
      return true;
    }
    for (const next of dependenciesOf(at, root)) if (!importers.has(next)) importers.set(next, at);
  }
  for (const [at] of importers) known.set(at, false);
  return false;
}

/** Those of the names that a text has as words. */
export function mentionedIn(text: string, names: Iterable<string>): string[] {
  return [...names].filter((name) => {
    for (let at = text.indexOf(name); at >= 0 && name !== ''; at = text.indexOf(name, at + name.length))
      if (!/[\w$]/.test(text.charAt(at - 1) + text.charAt(at + name.length))) return true;
    return false;
  });
}
