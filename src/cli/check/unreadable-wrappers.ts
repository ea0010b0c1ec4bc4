/* Finds the installed wrappers that the checked files import, and that the analysis cannot read. */
import { scanFile } from '../../analysis/project/file-scan.js';
import { installedPackageOf } from '../../analysis/project/installed-paths.js';
import {
  filesBehind,
  mentionsTransactions,
  obstacleIn,
  unreadableBehind,
  type UnreadableFile,
} from '../../analysis/project/installed-wrappers.js';
import { splitSpecifier } from '../../analysis/project/manifest.js';
import { isOwnPath } from '../../analysis/project/packages.js';
import { resolveSpecifier } from '../../analysis/project/resolver.js';
import { findWrapper } from '../../analysis/kafka/wrappers.js';
import { SETTINGS_KEY, settingsOf } from '../../settings.js';
import { onceByKey } from '../../support/memoize.js';
import { contextOf } from '../source-file.js';
import { UNCHECKED, type Note } from './result.js';
import { unreadableWrapper } from './unchecked-causes.js';
import { lineOfImport, type Place } from './place.js';

/**
 * One note for each package, by its name, at its first import.
 *
 * @param unloaded - The files that some analysis needed and could not load. A syntax error shows only there.
 */
export function unreadableWrapperNotes(
  places: readonly Place[],
  unloaded: readonly string[],
): Map<string, Note> {
  const hasTransactions = onceByKey((entry: string) => filesBehind(entry).some(mentionsTransactions));

  const searched = new Set<string>();

  /** Also looks into the wrappers that a wrapper imports. */
  function unreadableFor(specifier: string, file: string, root: string): UnreadableFile | undefined {
    const target = resolveSpecifier(specifier, file, root);
    // A package such as a compression codec depends on a client too, but hides no transaction.
    if (target.kind === 'package' && target.entry !== undefined)
      return hasTransactions(target.entry) ? unreadableBehind(target.entry) : undefined;
    if (target.kind !== 'file' || isOwnPath(target.file, root) || searched.has(target.file)) return undefined;
    searched.add(target.file);
    const needed = unloaded.find((one) => installedPackageOf(one) === installedPackageOf(target.file));
    if (needed !== undefined) return { file: needed, obstacle: obstacleIn(needed) ?? 'unparsable' };
    return filesBehind(target.file).flatMap((inner) =>
      scanFile(inner).imports.flatMap(
        (one) => (splitSpecifier(one.specifier) && unreadableFor(one.specifier, inner, root)) ?? [],
      ),
    )[0];
  }

  const notes = new Map<string, Note>();
  for (const place of places.toSorted((a, b) => (a.name < b.name ? -1 : 1)))
    for (const { specifier } of scanFile(place.file).imports) {
      const name = splitSpecifier(specifier)?.name;
      if (name === undefined || notes.has(name)) continue;
      const { file, root, source } = place;
      const unreadable = unreadableFor(specifier, file, root);
      if (
        !unreadable ||
        findWrapper(settingsOf(source.config.settings[SETTINGS_KEY]), specifier, file, contextOf(source).cwd)
      )
        continue;
      notes.set(name, {
        kind: UNCHECKED,
        file: place.name,
        line: lineOfImport(place, specifier),
        ...unreadableWrapper(name, unreadable),
      });
    }
  return notes;
}
