/* The import graph of a project, from the text of its files. Nothing is parsed here. */
import { onceByKey } from '../cache/memoize.js';
import type { ClientId } from '../clients/index.js';
import { isClientPackage } from '../clients/packages.js';
import { operationsIn, type Operations } from './api-spelling.js';
import { perEpoch, perProject } from './epoch.js';
import { readSource } from './file-system.js';
import { resolveSpecifier } from './resolver.js';
import { runnerIn } from './runner-comment.js';
import { codeOf, exportsIn, importsIn, mentions, type ScannedExports, type ScannedImport } from './scan.js';

/** A dependency that is larger than this is not even scanned. */
const MAX_SCANNED_BYTES = 20_000_000;

interface Scan {
  readonly imports: readonly ScannedImport[];
  readonly exports: ScannedExports;
  readonly operations: Operations;
  /** The client, if the file is a printed transaction runner. */
  readonly runner: ClientId | undefined;
}

export const scanFile = perEpoch((file): Scan => {
  const text = readSource(file, MAX_SCANNED_BYTES) ?? '';
  const code = codeOf(text);
  return {
    imports: importsIn(code),
    exports: exportsIn(code),
    operations: operationsIn(code),
    runner: runnerIn(text, file)?.client,
  };
});

/** The project's files that some specifiers name. */
function filesNamedBy(specifiers: readonly string[], file: string, root: string): string[] {
  return specifiers.flatMap((specifier) => {
    const target = resolveSpecifier(specifier, file, root);
    return target.kind === 'file' ? [target.file] : [];
  });
}

/** Every file that a file imports. */
export const importedFiles = (file: string, root: string): string[] =>
  filesNamedBy([...new Set(scanFile(file).imports.map(({ specifier }) => specifier))], file, root);

const exportersIn = perProject((file, root) =>
  onceByKey((name: string): readonly string[] => {
    const visited = new Set([file]);
    const found: string[] = [];
    // A set's iterator also visits what is added meanwhile.
    for (const at of visited) {
      const { declared, stars, forwarded } = scanFile(at).exports;
      const specifier = forwarded.get(name);
      const next = filesNamedBy(specifier === undefined ? stars : [specifier], at, root);
      // A name that is forwarded to CommonJS, or to a package, has no declaration that a scan can find.
      const isLast = specifier !== undefined && !next.some((one) => isEsModule(scanFile(one).exports));
      if (isLast || mentions(declared, name)) found.push(at);
      for (const one of next) visited.add(one);
    }
    return found;
  }),
);

const isEsModule = ({ declared, stars, forwarded }: ScannedExports): boolean =>
  declared !== '' || stars.length + forwarded.size > 0;

/** The files whose own `export` statements may declare an export of a file, through barrels too. */
export const filesExporting = (file: string, name: string, root: string): readonly string[] =>
  name === 'default' ? [] : exportersIn(file, root)(name);

/** The files that provide what some imports take. One name from a barrel does not bring in all that the barrel exports. */
export function providersOf(imports: Iterable<ScannedImport>, file: string, root: string): string[] {
  const providers = new Set<string>();
  for (const { specifier, names } of imports) {
    const target = resolveSpecifier(specifier, file, root);
    if (target.kind !== 'file') continue;
    const { stars, forwarded } = scanFile(target.file).exports;
    const isBarrel = stars.length + forwarded.size > 0;
    for (const found of isBarrel && names
      ? names.map((name) => filesExporting(target.file, name, root))
      : [[]])
      for (const provider of found.length > 0 ? found : [target.file]) providers.add(provider);
  }
  return [...providers];
}

export const dependenciesOf = perProject((file, root): readonly string[] =>
  providersOf(scanFile(file).imports, file, root),
);

/** Whether one of a file's imports names a client, under an alias too. */
export const namesClient = (imports: readonly ScannedImport[], file: string, root: string): boolean =>
  imports.some(({ specifier }) => {
    const target = resolveSpecifier(specifier, file, root);
    return isClientPackage(target.kind === 'package' ? target.name : specifier);
  });

const importsClient = (file: string, root: string): boolean =>
  namesClient(scanFile(file).imports, file, root);

/** Whether a file may begin or end a Kafka transaction. */
export function spellsOperation(file: string, root: string): boolean {
  const { operations } = scanFile(file);
  return operations === 'with-client' ? importsClient(file, root) : operations === 'some';
}

const PROPERTIES = { importsClient, spellsOperation };

const verdicts = perProject(() => new Map<string, boolean>());

/** Whether a file, or one that it depends on directly or indirectly, has a property. */
export function reaches(file: string, root: string, property: keyof typeof PROPERTIES): boolean {
  const known = verdicts(property, root);
  const cached = known.get(file);
  if (cached !== undefined) return cached;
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
