/* Reads dependencies from disk, and scans their text. Nothing is parsed here. */
import { readFileSync, statSync } from 'node:fs';
import { moduleShapeOf } from '../clients/index.js';
import { perEpoch } from './epoch.js';
import { resolveSpecifier } from './resolver.js';

/** A dependency that is larger than this is not read. */
export const MAX_FILE_BYTES = 1_000_000;
const MAX_CACHED_SCANS = 20_000;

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

/** The text of a source file; undefined if it is missing, too large or binary. */
export function readSource(file: string): string | undefined {
  try {
    if ((versionOf(file)?.size ?? Infinity) > MAX_FILE_BYTES) return undefined;
    const text = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
    return text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}

export interface Scan {
  readonly specifiers: readonly string[];
  readonly importsClient: boolean;
  /** It may begin or end a Kafka transaction. */
  readonly spellsOperation: boolean;
}

const SPECIFIER = /\b(?:from|import|require)\s*(?:\(\s*)?['"]([^'"\n]+)['"]/g;
const OPERATION =
  /\.(?:transaction|commit|abort)\b|\b(?:(?:begin|commit|abort)Transaction|initTransactions|sendOffsets)/;
const KAFKA_WORD = /kafka|producer|\btopic/i;

export function scanText(text: string): Scan {
  // The copy keeps a specifier from holding on to the whole text.
  const specifiers = [
    ...new Set(
      Array.from(text.matchAll(SPECIFIER), ([, specifier = '']) => Buffer.from(specifier).toString()),
    ),
  ];
  const importsClient = specifiers.some((specifier) => moduleShapeOf(specifier) !== undefined);
  return {
    specifiers,
    importsClient,
    spellsOperation: (importsClient || KAFKA_WORD.test(text)) && OPERATION.test(text),
  };
}

const scans = new Map<string, { readonly stamp: string | undefined; readonly scan: Scan }>();

export const scanFile = perEpoch((file: string): Scan => {
  const stamp = versionOf(file)?.stamp;
  const known = scans.get(file);
  if (known && known.stamp === stamp) return known.scan;
  if (scans.size >= MAX_CACHED_SCANS) scans.clear();
  const scan = scanText(readSource(file) ?? '');
  scans.set(file, { stamp, scan });
  return scan;
});

/** The project's files that a scanned text imports. */
export function importedFiles({ specifiers }: Scan, file: string, root: string): string[] {
  return specifiers.flatMap((specifier) => {
    const target = resolveSpecifier(specifier, file, root);
    return target.kind === 'file' ? [target.file] : [];
  });
}

export const dependenciesOf = perEpoch((file: string, root: string): readonly string[] =>
  importedFiles(scanFile(file), file, root),
);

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

/** Whether a text has one of the names as a word. */
export function mentionsAny(text: string, names: ReadonlySet<string>): boolean {
  return names.size > 0 && (text.match(/[\w$]+/g) ?? []).some((word) => names.has(word));
}

export const wordsIn = perEpoch(
  (file: string): ReadonlySet<string> => new Set(readSource(file)?.match(/[\w$]+/g)),
);
