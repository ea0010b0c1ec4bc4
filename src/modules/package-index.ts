/* The index of a package that depends on a client: who imports a file, and who attaches values to Fastify. It answers what a file's own imports cannot. */
import { basename, dirname, join } from 'node:path';
import { perProject } from './epoch.js';
import { scanFile } from './file-scan.js';
import { entriesIn } from './file-system.js';
import { manifestIn, packageFolderOf } from './manifest.js';
import { hasClientDependency } from './packages.js';
import { importedFiles, isBarrel, providersOf } from './source-files.js';
import { hasTestName, isTestFolder } from './test-files.js';

/** A package with more source files than this has no index. */
export const MAX_INDEXED_FILES = 10_000;

const SOURCE_FILE = /(?<!\.d)\.[cm]?[jt]sx?$/;
const OUTPUT_FOLDER = /^(?:dist|build|out|coverage)$/;

/** The sources of a package, without tests, the output of builds, and the packages inside it. */
function sourcesOf(top: string): string[] {
  const [folders, files] = [[top], [] as string[]];
  // An array's iterator also visits what is added meanwhile.
  for (const folder of folders) {
    const entries = entriesIn(folder);
    for (const entry of folder !== top && entries.includes('package.json') ? [] : entries) {
      const name = entry.replace(/\/$/, '');
      if (name.startsWith('.') || name === 'node_modules') continue;
      if (name === entry) {
        if (SOURCE_FILE.test(name) && !hasTestName(name)) files.push(join(folder, name));
      } else if (!isTestFolder(name) && !(folder === top && OUTPUT_FOLDER.test(name)))
        folders.push(join(folder, name));
    }
    if (files.length > MAX_INDEXED_FILES) return [];
  }
  return files;
}

/** The last part of a path or a specifier, without an extension and a leading `#` or `@`. */
const stemOf = (path: string): string => basename(path).replace(/^[#@]|\.[cm]?[jt]sx?$/g, '');

interface PackageIndex {
  /** The files that have an import, by the stem of its specifier. Only those are resolved that may name the file in question. */
  readonly byStem: ReadonlyMap<string, readonly string[]>;
  /** The files that call Fastify's `decorate`, by the name that they attach. */
  readonly decorators: ReadonlyMap<string, readonly string[]>;
}

const indexOfFolder = perProject((folder, root): PackageIndex => {
  const [byStem, decorators] = [new Map<string, string[]>(), new Map<string, string[]>()];
  const isIndexed =
    manifestIn(folder) !== undefined && hasClientDependency(join(folder, 'package.json'), root);
  for (const file of isIndexed ? sourcesOf(folder) : []) {
    const { imports, decorations } = scanFile(file);
    for (const stem of new Set(imports.map(({ specifier }) => stemOf(specifier))))
      if (!byStem.get(stem)?.push(file)) byStem.set(stem, [file]);
    for (const name of decorations) if (!decorators.get(name)?.push(file)) decorators.set(name, [file]);
  }
  return { byStem, decorators };
});

const indexAround = perProject((folder, root) => indexOfFolder(packageFolderOf(folder, root), root));

export const decoratorsNear = (file: string, root: string): PackageIndex['decorators'] =>
  indexAround(dirname(file), root).decorators;

function directImportersOf(file: string, root: string): string[] {
  const stem = stemOf(file);
  const stems = stem === 'index' ? [stem, stemOf(dirname(file)), '.', '..'] : [stem];
  return stems
    .flatMap((one) => indexAround(dirname(file), root).byStem.get(one) ?? [])
    .filter((other) => importedFiles(other, root).includes(file));
}

const providersFor = perProject((file, root) => new Set(providersOf(scanFile(file).imports, file, root)));

/** The sources of its package that import something from a file, through barrels too. */
export const importersOf = perProject((file, root): readonly string[] => {
  const found = new Set(directImportersOf(file, root));
  const direct = new Set(found);
  // A set's iterator also visits what is added meanwhile.
  for (const one of found)
    if (isBarrel(one)) for (const next of directImportersOf(one, root)) found.add(next);
  return [...found].filter((one) => one !== file && (direct.has(one) || providersFor(one, root).has(file)));
});
