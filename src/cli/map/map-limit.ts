import { dirname, resolve } from 'node:path';
import type { ReachedLimit } from '../../analysis/result.ts';
import type { MapLimit } from './handling-map.ts';
import { startOf } from './places.ts';

const LIMITS: Readonly<Record<ReachedLimit['kind'], string>> = {
  states: 'the number of states at one point',
  depth: 'the depth of calls',
  steps: 'the number of steps in one entry point',
  rows: 'the rows of an error table',
  recursion: 'the depth of recursion',
  nesting: 'the nesting of code',
  files: 'the number of imported files',
  size: 'the bytes in an imported file',
};

/**
 * Describes a limit that the analysis of `realFile` has reached. `nameOf` gives the name under which a file
 * is shown.
 */
export function mapLimitOf(
  { kind, maximum, node, remote }: ReachedLimit,
  realFile: string,
  nameOf: (file: string) => string,
): MapLimit {
  const limit = maximum === undefined ? LIMITS[kind] : `${LIMITS[kind]} (${maximum.toLocaleString('en-US')})`;
  const where = remote ? ` in ${nameOf(resolve(dirname(realFile), remote.file))}:${remote.line}` : '';
  const message = `The analysis reached its limit on ${limit}${where}. Paths and reports may be missing.`;
  return { kind, place: startOf(node), message };
}
