/* Tells where the search for injected publishers has reached its limit. */
import { dirname } from 'node:path';
import { MAX_SEARCHED_FILES } from '../../../analysis/coverage-limits.js';
import { packageFolderOf } from '../../../analysis/project/resolution/manifest.js';
import { unsearchedImportersOf } from '../../../analysis/selection/injection/search-limit.js';
import { appendTo } from '../../../support/multimap.js';
import { relativePath } from '../../../support/relative-path.js';
import type { RunFile } from '../run-file.js';
import { UNCHECKED, type Note } from '../result.js';

/** One note for each package, at the first file whose search was cut. */
export function unsearchedImporterNotes(places: readonly RunFile[]): Note[] {
  const byPackage = new Map<string, RunFile[]>();
  const cut = places.filter(({ file, root }) => unsearchedImportersOf(file, root).size > 0);
  for (const place of cut.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    appendTo(byPackage, packageFolderOf(dirname(place.file), place.root), place);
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
