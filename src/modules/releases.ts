/* Which release of a dependency a file runs with. */
import { dirname } from 'node:path';
import { manifestIn } from './manifest.js';
import { installedFolderOf } from './packages.js';
import { declaredRange } from './project-root.js';

/**
 * Whether a package is at `release` or later: by its installed version, or else by the newest that its declared range allows.
 * False if the project has neither.
 */
export function hasRelease(file: string, name: string, release: string): boolean {
  const folder = installedFolderOf(name, dirname(file));
  const range = folder === undefined ? declaredRange(file, name) : manifestIn(folder)?.['version'];
  if (typeof range !== 'string') return false;
  const fixedPart = /^(?:\^(\d+)|~?(\d+(?:\.\d+)?))\S*$/.exec(range)?.slice(1).join('');
  if (fixedPart === undefined || release.startsWith(`${fixedPart}.`)) return true;
  return fixedPart.localeCompare(release, 'en', { numeric: true }) > 0;
}
