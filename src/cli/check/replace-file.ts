import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { isInside } from '../../analysis/project/file-system.ts';
import { projectRootOf } from '../../analysis/project/resolution/project-root.ts';
import { workingRootOf } from '../paths.ts';

/**
 * The real file that a path leads to. Throws if that is read-only, or lies outside the project. For a path
 * outside the working directory's project, its own project counts.
 */
function writablePathOf(path: string, cwd: string): string {
  const workingRoot = workingRootOf(cwd);
  const root = isInside(workingRoot, path) ? workingRoot : projectRootOf(path, cwd);
  const target = fs.realpathSync(path);
  if (!isInside(fs.realpathSync(root), target)) {
    throw new Error('It is a link to a file outside the project.');
  }
  // A rename would also replace a read-only file.
  fs.accessSync(target, fs.constants.W_OK);
  return target;
}

function copyPermissions({ uid, gid, mode }: fs.Stats, file: string): void {
  try {
    // Only root can set the owner. -1 leaves it unchanged.
    fs.chownSync(file, process.getuid?.() === 0 ? uid : -1, gid);
  } catch {
    // The user is not in that group, or the file system has no owners.
  }
  fs.chmodSync(file, mode);
}

/**
 * Replaces a file's text atomically. If this throws, the file is as it was.
 *
 * @param before - The text that the file must still have; undefined for a new file.
 */
export function replaceFile(path: string, before: string | undefined, after: string, cwd: string): void {
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  const target = stats ? writablePathOf(path, cwd) : path;
  const temporary = join(dirname(target), `.${crypto.randomUUID()}.tmp`);
  try {
    fs.writeFileSync(temporary, after, { flag: 'wx', mode: stats?.mode, flush: true });
    if (stats) copyPermissions(stats, temporary);
    const current = stats ? fs.readFileSync(target, 'utf8') : undefined;
    if (current !== before) throw new Error('It changed during the run.');
    fs.renameSync(temporary, target);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** Runs calls of `replaceFile`, and holds a signal back until they end, so that no temporary file stays. */
export async function withoutInterruption(replace: () => void): Promise<void> {
  const raiseAgain = (signal: NodeJS.Signals): void => void process.kill(process.pid, signal);
  for (const signal of SIGNALS) process.once(signal, raiseAgain);
  try {
    replace();
    // The event loop polls for signals between two immediates.
    await setImmediate();
    await setImmediate();
  } finally {
    for (const signal of SIGNALS) process.off(signal, raiseAgain);
  }
}
