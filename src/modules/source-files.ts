/* Reads dependencies from disk, and scans their text. Nothing is parsed here. */
import { isClientPackage } from '../clients/packages.js';
import { operationsIn, type Operations } from './api-spelling.js';
import { perEpoch, perProject } from './epoch.js';
import { readSource } from './file-system.js';
import { resolveSpecifier } from './resolver.js';

/** A dependency that is larger than this is not even scanned. */
const MAX_SCANNED_BYTES = 20_000_000;

export interface Scan {
  readonly specifiers: readonly string[];
  /** The beginnings of its `export` statements, which have the exported names. */
  readonly exports: string;
  /** The specifiers of `export * from`. */
  readonly reexports: readonly string[];
  readonly operations: Operations;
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
  return {
    specifiers: specifiersIn(text),
    exports: copyOf(text.match(EXPORT)?.join(' ') ?? ''),
    reexports: capturesOf(text, REEXPORT),
    operations: operationsIn(text),
  };
}

export const scanFile = perEpoch((file): Scan => scanText(readSource(file, MAX_SCANNED_BYTES) ?? ''));

/** The project's files that some specifiers name. */
export function importedFiles(specifiers: readonly string[], file: string, root: string): string[] {
  return specifiers.flatMap((specifier) => {
    const target = resolveSpecifier(specifier, file, root);
    return target.kind === 'file' ? [target.file] : [];
  });
}

export const dependenciesOf = perProject((file, root): readonly string[] =>
  importedFiles(scanFile(file).specifiers, file, root),
);

const reexportedBy = perProject((file, root): readonly string[] =>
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

/** Whether one of a file's specifiers names a client, under an alias too. */
export const namesClient = (specifiers: readonly string[], file: string, root: string): boolean =>
  specifiers.some((specifier) => {
    const target = resolveSpecifier(specifier, file, root);
    return isClientPackage(target.kind === 'package' ? target.name : specifier);
  });

const importsClient = (file: string, root: string): boolean =>
  namesClient(scanFile(file).specifiers, file, root);

/** Whether a file may begin or end a Kafka transaction. */
export function spellsOperation(file: string, root: string): boolean {
  const { operations } = scanFile(file);
  return operations === 'with-client' ? importsClient(file, root) : operations === 'some';
}

const PROPERTIES = { importsClient, spellsOperation };

const verdicts = perProject(() => new Map<string, boolean>());

/** Whether a file, or one that it imports directly or indirectly, has a property. */
export function reaches(file: string, root: string, property: keyof typeof PROPERTIES): boolean {
  const known = verdicts(property, root);
  const importers = new Map<string, string | undefined>([[file, undefined]]);
  for (const [at] of importers) {
    const verdict = known.get(at);
    if (verdict === false) continue;
    if (verdict ?? PROPERTIES[property](at, root)) {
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
