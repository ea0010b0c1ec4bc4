import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { succeeds } from './fresh-project.ts';

/** Writes a program that runs this Node.js with some options. */
async function writeNode(file: string, options: readonly string[] = []): Promise<void> {
  const command = [process.execPath, ...options].map((word) => `'${word}'`).join(' ');
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
}

/**
 * Installs pre-commit, and a `nodejs` that it takes instead of the system's.
 *
 * @param home - A new folder for both, and for the hooks' environments.
 * @param requirement - What pip installs.
 * @param nodeOptions - The options with which `nodejs` runs this Node.js.
 * @returns What to set in the environment.
 */
export async function installPreCommit(
  home: string,
  requirement: string,
  nodeOptions: readonly string[] = [],
): Promise<Record<string, string>> {
  const bin = path.join(home, 'venv/bin');
  await mkdir(home);
  await succeeds(`python3 -m venv venv && ${bin}/pip install --quiet '${requirement}'`, home);
  await writeNode(path.join(bin, 'nodejs'), nodeOptions);
  return { PATH: [bin, process.env['PATH']].join(path.delimiter), PRE_COMMIT_HOME: home };
}

/**
 * Makes a folder that stands in for nodejs.org. Its only release runs this Node.js.
 *
 * @param parent - The folder in which to create it.
 * @param version - The release's number.
 * @returns Its URL.
 */
export async function mirrorOfNode(parent: string, version: string): Promise<string> {
  const mirror = path.join(parent, 'mirror');
  const folder = path.join(mirror, `v${version}`);
  const release = `node-v${version}-${process.platform}-${process.arch}`;
  await writeNode(path.join(folder, release, 'bin/node'));
  await succeeds(`tar -czf ${release}.tar.gz ${release}`, folder);
  return pathToFileURL(mirror).href;
}
