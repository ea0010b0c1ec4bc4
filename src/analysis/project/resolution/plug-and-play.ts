/* What can be known of a package that Yarn's Plug'n'Play keeps in an archive. */
import { join } from 'node:path';
import { isClientPackage } from '../../../clients/packages.ts';
import { MAX_SCANNED_BYTES } from '../../coverage-limits.ts';
import { perSnapshot } from '../snapshot.ts';
import { foldersUpTo, isFile, readSource } from '../file-system.ts';
import { splitSpecifier } from './manifest.ts';
import { NEST_TRANSPORT } from '../installed/wrapper-manifests.ts';

/**
 * A dependency in an entry of yarn.lock, and the `optional: true` that may follow it in
 * `peerDependenciesMeta`.
 */
const DEPENDENCY = /^ {4}"?([^\s":]+)"?:?(\r?\n {6}optional: true)?/gm;

function requiresClient(entry: string): boolean {
  const listed = [...entry.matchAll(DEPENDENCY)];
  const optional = listed.flatMap(([, name, isOptional]) => (isOptional ? name : []));
  return listed.some(
    ([, name = '']) => name !== NEST_TRANSPORT && isClientPackage(name) && !optional.includes(name),
  );
}

/** The names of the archived packages that require a client, for the project in a folder or above it. */
export const archivedWrappersFor = perSnapshot((folder): ReadonlySet<string> => {
  const top = [...foldersUpTo(folder)].find((at) =>
    ['.pnp.cjs', '.pnp.js'].some((name) => isFile(join(at, name))),
  );
  const lockfile = top === undefined ? '' : (readSource(join(top, 'yarn.lock'), MAX_SCANNED_BYTES) ?? '');
  return new Set(
    lockfile
      .split(/\r?\n\r?\n/)
      .filter((entry) => entry.includes('kafka') && requiresClient(entry))
      .flatMap((entry) => splitSpecifier(/^"?(@?[^@]+)@/.exec(entry.trim())?.[1] ?? '')?.name ?? []),
  );
});
