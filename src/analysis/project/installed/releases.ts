/* Which releases of a dependency a file may run with. */
import { dirname } from 'node:path';
import { fieldsOf } from '../resolution/config-file.ts';
import { foldersUpTo } from '../file-system.ts';
import { loadLibrary } from '../load-library.ts';
import { majorVersionOf, manifestIn } from '../resolution/manifest.ts';
import { installedFolderOf } from '../resolution/packages.ts';
import { declaredRange } from '../resolution/project-root.ts';

/** A range of versions in semver's syntax; undefined for what is none, such as `catalog:` or a URL. */
function readRange(range: unknown): string | undefined {
  if (typeof range !== 'string') return undefined;
  return range === 'latest' ? '*' : (loadLibrary('semver').validRange(range) ?? undefined);
}

/** The installed version of a package, or else its declared range. */
function releasesOf(file: string, name: string): string | undefined {
  const folder = installedFolderOf(name, dirname(file));
  return readRange(folder === undefined ? declaredRange(file, name) : manifestIn(folder)?.['version']);
}

/**
 * The major version of a dependency: by its declared range if that allows only one, and otherwise, as for
 * `catalog:`, the installed one.
 */
export function majorReleaseOf(file: string, name: string): number | undefined {
  const range = declaredRange(file, name);
  const declared = majorVersionOf(range);
  if (range === undefined || declared !== undefined) return declared;
  const folder = installedFolderOf(name, dirname(file));
  return folder === undefined ? undefined : majorVersionOf(manifestIn(folder)?.['version']);
}

const intersects = (a: string, b: string): boolean =>
  loadLibrary('semver').intersects(a, b, { includePrerelease: true });

/**
 * Whether a package is at `release` or later: by its installed version, or else by the newest that its
 * declared range allows. False if the project has neither, or a range that cannot be read.
 */
export function hasRelease(file: string, name: string, release: string): boolean {
  const releases = releasesOf(file, name);
  return releases !== undefined && intersects(releases, `>=${release}`);
}

/**
 * Whether a dependency is older than a release, such as `9` or `7.3.3`. Undefined if not even its major
 * version is known.
 */
export function isOlderThan(file: string, name: string, release: string): boolean | undefined {
  const major = majorReleaseOf(file, name);
  const wanted = Number.parseInt(release, 10);
  if (major === undefined) return undefined;
  return major === wanted && release.includes('.') ? !hasRelease(file, name, release) : major < wanted;
}

/**
 * Whether a file may run with a release of a package in `range`. A library's users choose any release of its
 * peer dependency.
 */
export function mayHaveRelease(file: string, name: string, range: string): boolean {
  const manifest = [...foldersUpTo(dirname(file))].map(manifestIn).find(Boolean);
  const peer = fieldsOf(manifest?.['peerDependencies'])?.[name];
  const releases = peer === undefined ? releasesOf(file, name) : readRange(peer);
  return releases === undefined || intersects(releases, range);
}
