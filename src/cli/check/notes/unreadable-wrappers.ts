/* Finds the installed wrappers that the checked files import, and that the analysis cannot read. */
import { scanFile } from '../../../analysis/project/file-scan.ts';
import { versionOf } from '../../../analysis/project/file-system.ts';
import { installedPackageOf } from '../../../analysis/project/installed/installed-paths.ts';
import {
  filesBehind,
  filesIn,
  mentionsTransactions,
  obstacleIn,
  type UnreadableFile,
} from '../../../analysis/project/installed/installed-wrappers.ts';
import { splitSpecifier } from '../../../analysis/project/resolution/manifest.ts';
import { isOwnPath } from '../../../analysis/project/resolution/packages.ts';
import { findUnsearchedFileOf, resolveSpecifier } from '../../../analysis/project/resolution/resolver.ts';
import type { Footprint } from '../../../analysis/result.ts';
import { findWrapper } from '../../../analysis/kafka/wrappers.ts';
import { SETTINGS_KEY, settingsOf } from '../../../settings.ts';
import { onceByKey } from '../../../support/memoize.ts';
import { contextOf } from '../../source-file.ts';
import { UNCHECKED, type Note } from '../result.ts';
import { unreadableWrapper } from '../../../analysis/results/notes/unchecked-causes.ts';
import { lineOfImport, type RunFile } from '../run-file.ts';

/**
 * Whether a file, or one that it imports, mentions transactions. If the file is a package's manifest, or is
 * empty or missing, the whole package is searched. With no file to search, the answer is yes.
 */
function mayHaveTransactions(file: string): boolean {
  const folder = installedPackageOf(file);
  const isDamaged = folder !== undefined && (file.endsWith('.json') || !versionOf(file)?.size);
  const files = isDamaged ? filesIn(folder) : filesBehind(file);
  return files.length === 0 || files.some(mentionsTransactions);
}

/**
 * One note for each package, by its name, at its first import.
 *
 * @param footprints - Only an analysis that needs a file finds that it cannot parse or understand it.
 */
export function unreadableWrapperNotes(
  places: readonly RunFile[],
  footprints: readonly Footprint[],
): Map<string, Note> {
  const unread = footprints.flatMap((footprint): UnreadableFile[] => [
    ...footprint.unloaded.map((file) => ({ file, obstacle: obstacleIn(file) ?? 'unparsable' })),
    ...footprint.unread,
  ]);
  const hasTransactions = onceByKey(mayHaveTransactions);
  const searched = new Set<string>();

  /** The unreadable file behind an import, in its package or in a wrapper which that package imports. */
  function unreadableFor(specifier: string, file: string, root: string): UnreadableFile | undefined {
    const target = resolveSpecifier(specifier, file, root);
    // A package such as a compression codec depends on a client too, but hides no transaction. One in an
    // archive of Yarn's Plug'n'Play cannot be searched, so it always counts.
    if (target.kind === 'package' && target.unread) {
      const mayHideTransaction = target.unread.obstacle === 'archived' || hasTransactions(target.unread.file);
      return mayHideTransaction ? target.unread : undefined;
    }
    const unsearched = findUnsearchedFileOf(specifier, file, root);
    if (unsearched !== undefined) return { file: unsearched, obstacle: 'too-deep' };
    if (target.kind !== 'file' || isOwnPath(target.file, root) || searched.has(target.file)) return undefined;
    searched.add(target.file);
    const needed = unread.find((other) => installedPackageOf(other.file) === installedPackageOf(target.file));
    if (needed) return needed;
    return filesBehind(target.file).flatMap((inner) =>
      scanFile(inner).imports.flatMap((imported) => {
        const namesPackage = splitSpecifier(imported.specifier) !== undefined;
        return namesPackage ? (unreadableFor(imported.specifier, inner, root) ?? []) : [];
      }),
    )[0];
  }

  const notes = new Map<string, Note>();
  for (const place of places.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    for (const { specifier } of scanFile(place.file).imports) {
      const name = splitSpecifier(specifier)?.name;
      if (name === undefined || notes.has(name)) continue;
      const { file, root, source } = place;
      const unreadable = unreadableFor(specifier, file, root);
      if (!unreadable) continue;
      // The settings describe this wrapper, so it need not be read.
      const settings = settingsOf(source.config.settings[SETTINGS_KEY]);
      if (findWrapper(settings, specifier, file, contextOf(source).cwd)) continue;
      notes.set(name, {
        kind: UNCHECKED,
        file: place.name,
        line: lineOfImport(place, specifier),
        ...unreadableWrapper(name, unreadable),
      });
    }
  }
  return notes;
}
