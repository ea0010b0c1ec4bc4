/*
 * How the user can start this program again, for the commands that its output suggests. A bare
 * `npx kafka-transactions` will not do: where the package is not installed, npx would fetch whichever package
 * has that name in the registry.
 */
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { foldersUpTo, isFile, isInside, realPathOf } from '../analysis/project/file-system.ts';
import { manifestIn } from '../analysis/project/resolution/manifest.ts';
import { relativePath, withForwardSlashes } from '../support/relative-path.ts';

export const PROGRAM = 'kafka-transactions';

export const packageFolder = (): string =>
  dirname(createRequire(import.meta.url).resolve(`${manifest.name}/package.json`));

/** An argument as a shell takes it. */
export const quoted = (argument: string): string =>
  /^[\w@./:=,+-][\w@./:=,+#-]*$/.test(argument) ? argument : `'${argument.replaceAll("'", "'\\''")}'`;

/**
 * The git URL from which npx has installed the package, without credentials. npx keeps it in
 * `_npx/HASH/package.json`.
 */
function npxSourceOf(folder: string): string | undefined {
  const installation = join(folder, '../..');
  if (basename(dirname(installation)) !== '_npx') return undefined;
  const dependencies = manifestIn(installation)?.['dependencies'] as Record<string, unknown> | undefined;
  const source = dependencies?.[manifest.name];
  if (typeof source !== 'string' || !/^(?:git\+\w+|git|github|gitlab|bitbucket):/.test(source)) {
    return undefined;
  }
  return source.replace(/^(git\+https?:\/\/)[^/]*@/, '$1');
}

const isInstalledAbove = (cwd: string, folder: string): boolean =>
  [...foldersUpTo(cwd)].some(
    (ancestor) =>
      realPathOf(join(ancestor, 'node_modules', manifest.name)) === realPathOf(folder) &&
      isFile(join(ancestor, 'node_modules/.bin', PROGRAM)),
  );

/** The start of a command line that runs the package in `folder` from `cwd`. */
export function invocationOf(cwd: string, folder: string = packageFolder()): string {
  const source = npxSourceOf(folder);
  // npm 12 refuses a git URL without this option.
  if (source !== undefined) return `npx --allow-git=root ${quoted(source)}`;
  if (process.versions['pnp'] !== undefined) return `yarn run ${PROGRAM}`;
  // `--no` forbids an install. Without `--`, npm would take the options that follow for its own.
  if (isInstalledAbove(cwd, folder)) return `npx --no -- ${PROGRAM}`;
  const script = join(folder, 'dist', `${PROGRAM}.js`);
  return `node ${quoted(isInside(cwd, script) ? relativePath(script, cwd) : withForwardSlashes(script))}`;
}
