/* Hashes the files on which the findings of other files can depend. */
import { readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CLIENT_PACKAGES } from '../../clients/packages.ts';
import { relativePath } from '../../support/relative-path.ts';
import { refresh } from '../project/snapshot.ts';
import { foldersUpTo, readSource, realPathOf, versionOf } from '../project/file-system.ts';
import { installedPackageOf } from '../project/installed/installed-paths.ts';
import { fieldsOf } from '../project/resolution/config-file.ts';
import { manifestIn, packageFolderOf } from '../project/resolution/manifest.ts';
import { installedFolderOf } from '../project/resolution/packages.ts';
import { declaredRange, projectRootOf } from '../project/resolution/project-root.ts';
import { filesUsedBy, inputFilesOf } from './inputs.ts';

const LINTED_FILE = /\.(?:[cm]?[jt]sx?|vue|svelte|astro)$/;

function* sourcesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const { name } = entry;
    if (entry.isFile() && LINTED_FILE.test(name)) {
      yield join(folder, name);
    } else if (entry.isDirectory() && name !== 'node_modules' && !name.startsWith('.')) {
      yield* sourcesIn(join(folder, name));
    }
  }
}

function installedVersionOf(file: string): unknown {
  const folder = installedPackageOf(file);
  return folder && manifestIn(folder)?.['version'];
}

/** The declared ranges and the installed version of each client, as the files of a folder see them. */
function clientVersionsIn(folder: string): string {
  const manifest = [...foldersUpTo(folder)].map(manifestIn).find(Boolean);
  return JSON.stringify(
    CLIENT_PACKAGES.map((name) => {
      const installed = installedFolderOf(name, folder);
      return [
        declaredRange(join(folder, 'package.json'), name),
        fieldsOf(manifest?.['peerDependencies'])?.[name],
        installed && manifestIn(installed)?.['version'],
      ];
    }),
  );
}

/**
 * A hash of the project's files and installed wrappers that transactional code imports, directly or
 * indirectly, or that inject its publisher, and of the clients' versions. Used as the setting `fingerprint`,
 * it invalidates ESLint's cache when one of them changes.
 *
 * @param folder - The folder with the linted files. The default is the working directory.
 * @throws Error when the folder cannot be read.
 */
export function fingerprint(folder = '.'): string {
  refresh();
  const start = realPathOf(resolve(folder));
  const byRoot = new Map<string, string[]>();
  for (const file of [...sourcesIn(start)].sort()) {
    const root = projectRootOf(file, start);
    byRoot.getOrInsert(root, []).push(file);
  }
  const nameOf = (file: string): string => relativePath(file, start);
  // Loaded here, because a top-level import of `node:crypto` would slow down every start of the plugin.
  const hash = process.getBuiltinModule('node:crypto').createHash('sha256');
  for (const [root, files] of byRoot) {
    const inputs = [...inputFilesOf(files, root)].sort();
    for (const folder of new Set([...files, ...inputs].map((file) => packageFolderOf(dirname(file), root)))) {
      hash.update(nameOf(folder) + clientVersionsIn(folder));
    }
    for (const file of inputs) {
      hash.update(
        JSON.stringify([
          nameOf(file),
          readSource(file) ?? versionOf(file)?.size,
          filesUsedBy(file, root).map(nameOf),
          installedVersionOf(file),
        ]),
      );
    }
  }
  return hash.digest('hex');
}
