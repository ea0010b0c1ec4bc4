// Installs the packages of dev/package.json, and links them and their commands into the root's node_modules.
//
// They are not in the root's devDependencies, because every package manager installs those for whoever installs this package from git.
// A workspace would not help: Yarn 1 refuses workspaces in a package that is not private.

import { execSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join, parse, relative } from 'node:path';

const dev = join(import.meta.dirname, '../dev');
const from = join(dev, 'node_modules');
const to = join(import.meta.dirname, '../node_modules');

/** @param {string} file */
const read = (file) => JSON.parse(readFileSync(file, 'utf8'));
/** @param {string} path */
const statOf = (path) => lstatSync(path, { throwIfNoEntry: false });

const names = Object.keys(read(join(dev, 'package.json')).devDependencies);
/** @type {Record<string, { version?: string, optional?: boolean, bin?: Record<string, string> }>} */
const locked = read(join(dev, 'package-lock.json')).packages;

const isInstalled = Object.entries(locked).every(([folder, { version, optional }]) => {
  const manifest = join(dev, folder, 'package.json');
  return existsSync(manifest) ? read(manifest).version?.replace(/^v/, '') === version : optional;
});
// The flags undo what an npm command that runs this script passes down.
if (!isInstalled)
  execSync('npm ci --prefix . --ignore-scripts --include=dev --no-audit --no-fund', {
    cwd: dev,
    stdio: 'inherit',
  });

for (const name of names) {
  const link = join(to, name);
  // A dependency of the build or of the package. If its version does not do, give the one in dev an alias, as for ajv.
  if (statOf(link)?.isDirectory()) continue;
  rmSync(link, { force: true });
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(relative(dirname(link), join(from, name)), link, 'junction');
}

// A command is a relative link to its package or, on Windows, some scripts with a relative path. Both still work as copies.
const commands = names.flatMap((name) => Object.keys(locked[`node_modules/${name}`]?.bin ?? {}));
for (const file of readdirSync(join(from, '.bin'))) {
  if (commands.includes(parse(file).name) && !statOf(join(to, '.bin', file)))
    cpSync(join(from, '.bin', file), join(to, '.bin', file), { verbatimSymlinks: true });
}
