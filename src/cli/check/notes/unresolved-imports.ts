/*
 * Finds the imports that lead to no file, but seem to name a file of the project that runs a transaction. The
 * importer then calls that transaction without being checked. Other unresolved imports get no note.
 */
import { isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { findWrapper } from '../../../analysis/kafka/wrappers.ts';
import { declaredExportsOf, scanFile } from '../../../analysis/project/file-scan.ts';
import type { ScannedImport } from '../../../analysis/project/import-scan.ts';
import {
  manifestIn,
  packageFolderOf,
  splitSpecifier,
} from '../../../analysis/project/resolution/manifest.ts';
import { installedFolderOf, isOwnPath } from '../../../analysis/project/resolution/packages.ts';
import { declaredRange } from '../../../analysis/project/resolution/project-root.ts';
import { resolveSpecifier, type ImportTarget } from '../../../analysis/project/resolution/resolver.ts';
import { mayCall, mentions, withoutCommentLines } from '../../../analysis/project/scan.ts';
import type { Begin } from '../../../analysis/result.ts';
import { isClientPackage } from '../../../clients/packages.ts';
import { SETTINGS_KEY, settingsOf } from '../../../settings.ts';
import { onceByKey } from '../../../support/memoize.ts';
import { contextOf } from '../../source-file.ts';
import { lineOfImport, type RunFile } from '../run-file.ts';
import { UNCHECKED, type Note } from '../result.ts';
import { isMissingImport, unresolvedImport } from '../../../analysis/results/notes/unchecked-causes.ts';
import { areInRelatedPackages, modulePathOf } from '../../../analysis/results/notes/unfollowed-calls.ts';

/** A file of the project that runs a transaction. */
interface Publisher {
  readonly file: string;
  readonly packageName: unknown;
  /** The names of its functions that lead to the transaction. */
  readonly functions: readonly string[];
}

function publishersIn(begins: readonly Begin[], root: string): Publisher[] {
  const functions = new Map(begins.map(({ entry }) => [entry.file, new Set<string>()]));
  for (const { at, caller } of begins.flatMap(({ calls }) => calls)) {
    if (caller !== undefined) functions.getOrInsert(at.file, new Set()).add(caller);
  }
  return [...functions]
    .filter(([file]) => isOwnPath(file, root))
    .map(([file, names]) => ({
      file,
      packageName: manifestIn(packageFolderOf(dirname(file), root))?.['name'],
      functions: [...names],
    }));
}

/** The publishers that an import could stand for. There are none for a relative path or a real package. */
function possibleTargetsOf(
  specifier: string,
  target: ImportTarget,
  file: string,
  publishers: readonly Publisher[],
): Publisher[] {
  const name = splitSpecifier(specifier)?.name;
  if (specifier.startsWith('.')) return [];
  const inNamedPackage = publishers.filter(({ packageName }) => name !== undefined && packageName === name);
  if (target.kind !== 'package') {
    if (!isMissingImport(target)) return [];
    return inNamedPackage.length > 0 ? inNamedPackage : [...publishers];
  }

  // An unreadable package has a note of its own. Node's modules and the clients are no files of the project.
  if (name === undefined || target.unread || isBuiltin(specifier) || isClientPackage(target.name)) return [];
  // A declared dependency that is no package of this project is a real package, even if it is not installed.
  if (inNamedPackage.length === 0 && declaredRange(file, name) !== undefined) return [];
  if (installedFolderOf(name, dirname(file)) !== undefined) return []; // so is any installed one
  // An alias such as `@app/kafka` looks like a package that nobody has declared.
  return inNamedPackage.length > 0 ? inNamedPackage : publishers.filter(() => specifier.includes('/'));
}

/**
 * Whether an import seems to mean a publisher's file. It does if it spells the path after an alias, as
 * `$lib/server/orders` does. A match of only the package's name, the file's name or an export is weaker. The
 * importer must then also seem to call one of the publisher's functions.
 */
function seemsToName(
  { specifier, names = [] }: ScannedImport,
  target: ImportTarget,
  place: RunFile,
  publisher: Publisher,
): boolean {
  const { file, packageName, functions } = publisher;
  const [request, path] = [modulePathOf(specifier), modulePathOf(file)];
  // `/server/orders` for `$lib/server/orders`. A request of one part, such as `#orders`, is a file's name.
  const afterAlias = /^[^./][^/]*(\/.+)/.exec(request)?.[1];
  const spellsPath = path.endsWith(afterAlias ?? request.replace(/^[@#~$]?/, '/'));
  const isNamed =
    spellsPath || specifier === packageName || names.some((name) => mentions(declaredExportsOf(file), name));
  if (!isNamed || file === place.file) return false;

  // The import must name the publisher's package, unless the two files are in the same package, or the
  // package of one depends on that of the other.
  const namesPackage = splitSpecifier(specifier)?.name === (packageName ?? '');
  if (!namesPackage && !areInRelatedPackages(place.file, file)) return false;
  if (spellsPath && afterAlias !== undefined && isMissingImport(target)) return true;
  const code = withoutCommentLines(place.source.text);
  return functions.some((name) => mayCall(code, name));
}

/** One note for each alias or package, at its first import, because one change resolves all of them. */
export function unresolvedImportNotes(places: readonly RunFile[], begins: readonly Begin[]): Note[] {
  const publishersOf = onceByKey((root: string) => publishersIn(begins, root));
  const byAlias = new Map<string, { place: RunFile; specifier: string; target: ImportTarget }[]>();
  for (const place of places.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const { file, root, source } = place;
    const settings = settingsOf(source.config.settings[SETTINGS_KEY]);
    for (const imported of settings.crossFile ? scanFile(file).imports : []) {
      const { specifier } = imported;
      const target = resolveSpecifier(specifier, file, root);
      const hidesCaller = possibleTargetsOf(specifier, target, file, publishersOf(root)).some((publisher) =>
        seemsToName(imported, target, place, publisher),
      );
      if (hidesCaller && !findWrapper(settings, specifier, file, contextOf(source).cwd)) {
        const alias = splitSpecifier(specifier)?.name ?? specifier.replace(/\/.*/, '');
        byAlias.getOrInsert(alias, []).push({ place, specifier, target });
      }
    }
  }
  return [...byAlias.values()].flatMap((imports) => {
    const others = new Set(imports.map(({ place }) => place)).size - 1;
    const subject =
      others === 0
        ? 'This file is not checked for what it does with'
        : `This file and ${others} more are not checked for what they do with imports such as`;
    return imports.slice(0, 1).map(({ place, specifier, target }) => ({
      kind: UNCHECKED,
      file: place.name,
      line: lineOfImport(place, specifier),
      ...unresolvedImport(subject, specifier, target),
    }));
  });
}
