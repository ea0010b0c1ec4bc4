/* Hashes the files on which the findings of other files can depend. */
import { readdirSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { spellsTransactionUse } from './api-spelling.js';
import { dependenciesOf, reaches } from './dependencies.js';
import { refresh } from './epoch.js';
import { readSource, realPathOf, versionOf } from './file-system.js';
import { projectRootOf } from './project-root.js';
import { codeOf } from './scan.js';
import { importedFiles } from './source-files.js';
import { possibleWiringOf } from './wiring-files.js';

const LINTED_FILE = /\.(?:[cm]?[jt]sx?|vue|svelte|astro)$/;

function* sourcesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const { name } = entry;
    if (entry.isFile() && LINTED_FILE.test(name)) yield join(folder, name);
    else if (entry.isDirectory() && name !== 'node_modules' && !name.startsWith('.'))
      yield* sourcesIn(join(folder, name));
  }
}

/**
 * A hash of the project's files that code with transactions imports, directly or indirectly, or gets its publisher from. As the setting `fingerprint` it empties
 * ESLint's cache when one of them changes.
 *
 * @param folder - The folder with the linted files. The default is the working directory.
 * @throws Error when the folder cannot be read.
 */
export function fingerprint(folder = '.'): string {
  refresh();
  const start = realPathOf(resolve(folder));
  const imported = new Map<string, string>();
  for (const file of sourcesIn(start)) {
    const root = projectRootOf(file, start);
    const text = readSource(file) ?? '';
    if (spellsTransactionUse(text) || reaches(file, root, 'spellsOperation'))
      for (const next of importedFiles(file, root)) imported.set(next, root);
    for (const wiring of possibleWiringOf(file, codeOf(text), root)) imported.set(wiring, root);
  }
  // A map's iterator also visits what is added meanwhile.
  for (const [file, root] of imported)
    for (const next of [...importedFiles(file, root), ...dependenciesOf(file, root)])
      imported.set(next, root);

  const nameOf = (file: string): string => relative(start, file).split(sep).join('/');
  // Not imported: loading it would add to every start.
  const hash = process.getBuiltinModule('node:crypto').createHash('sha256');
  for (const [file, root] of [...imported].sort(([a], [b]) => (a < b ? -1 : 1)))
    hash.update(
      JSON.stringify([
        nameOf(file),
        readSource(file) ?? versionOf(file)?.size,
        importedFiles(file, root).map(nameOf),
      ]),
    );
  return hash.digest('hex');
}
