/* Tells where a search of a package's files has reached its limit. */
import { dirname } from 'node:path';
import { MAX_INDEXED_FILES, MAX_SEARCHED_FILES } from '../../../analysis/coverage-limits.ts';
import { isIndexed } from '../../../analysis/project/package-index.ts';
import { packageFolderOf } from '../../../analysis/project/resolution/manifest.ts';
import { unsearchedImportersOf } from '../../../analysis/selection/injection/search-limit.ts';
import { relativePath } from '../../../support/relative-path.ts';
import type { RunFile } from '../run-file.ts';
import { UNCHECKED, type Note } from '../result.ts';

/** One note for each package, at the first file whose search was cut. */
export function unsearchedImporterNotes(places: readonly RunFile[]): Note[] {
  const byPackage = new Map<string, RunFile[]>();
  const cut = places.filter(({ file, root }) => unsearchedImportersOf(file, root).size > 0);
  for (const place of cut.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    byPackage.getOrInsert(packageFolderOf(dirname(place.file), place.root), []).push(place);
  }
  return [...byPackage.values()].flatMap((all) =>
    all.slice(0, 1).map(({ name, file, root, source }): Note => {
      const [importer = ''] = [...unsearchedImportersOf(file, root)].sort();
      const others =
        all.length > 1 ? ` The search is also incomplete for ${all.length - 1} more of its files.` : '';
      return {
        kind: UNCHECKED,
        file: name,
        reason: 'step-limit',
        message: `The search for injected publishers covers ${MAX_SEARCHED_FILES} files of this package, and left out ${relativePath(importer, source.configuration.cwd)}.${others} If this file is passed a publisher, annotate that parameter with the publisher's class, so that its calls are checked.`,
      };
    }),
  );
}

/** One note for each package with too many files to index, at one of its files that begin a transaction. */
export function unindexedPackageNotes(transacting: readonly RunFile[]): Note[] {
  const cut = transacting.filter(({ file, root }) => !isIndexed(file, root));
  const byPackage = new Map(cut.map(({ name, file, root }) => [packageFolderOf(dirname(file), root), name]));
  return [...byPackage.values()].map((name) => ({
    kind: UNCHECKED,
    file: name,
    reason: 'step-limit',
    message: `The search for importers and error handlers covers ${MAX_INDEXED_FILES.toLocaleString('en')} files of this package, and left out part of its largest folder. If that folder has no use for Kafka, give it a package.json of its own.`,
  }));
}
