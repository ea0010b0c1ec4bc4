// What the plugin adds to the lint of whole repositories, beside eslint-plugin-promise.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { measure, type Usage } from './measure.js';
import { table } from './table.js';

/** The repository in a folder, or the checkouts in it if it is none. */
export function checkoutsIn(path: string) {
  const folder = resolve(path);
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    throw new Error(`--project: ${folder} is not a folder.`);
  if (['package.json', '.git'].some((name) => existsSync(join(folder, name)))) return [folder];
  const checkouts = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(folder, name));
  if (checkouts.length === 0) throw new Error(`--project: ${folder} is no repository and contains none.`);
  return checkouts;
}

const geometricMean = (ratios: readonly number[]) =>
  Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);

function benchRepository(cwd: string, rounds: number): { plugin: number; peer: number; row: string[] } {
  const run = (additions: readonly string[], count: number): Usage[] =>
    measure(
      'repository-process.js',
      additions.map((addition) => ({ cwd, addition })),
      count,
    );
  const [without, withPlugin, withPeer] = run(['nothing', 'this plugin', 'eslint-plugin-promise'], rounds);
  // Timing each rule has a cost of its own, which must not enter the ratio.
  const [timed] = run(['this plugin, timed'], 1);
  if (!without || !withPlugin || !withPeer || !timed?.slowest)
    throw new Error(`--project: no file of ${cwd} could be linted.`);
  const [plugin, peer] = [withPlugin.time / without.time, withPeer.time / without.time];
  const { files, unparsed, reports, limits } = withPlugin;
  const row = [
    basename(cwd),
    `${files ?? 0}${unparsed > 0 ? ` (${unparsed} not parsed)` : ''}`,
    (without.time / 1000).toFixed(1),
    plugin.toFixed(2),
    peer.toFixed(2),
    String(reports),
    String(limits),
    `${timed.slowest.file}: ${(timed.slowest.time / 1000).toFixed(2)}`,
  ];
  return { plugin, peer, row };
}

export function benchRepositories(checkouts: readonly string[], rounds: number): string {
  const results = checkouts.map((cwd) => benchRepository(cwd, rounds));
  const meanOf = (key: 'plugin' | 'peer') => geometricMean(results.map((result) => result[key])).toFixed(2);
  return table(
    [
      'Repository',
      'Files',
      'Baseline, s',
      'This plugin',
      'eslint-plugin-promise',
      'Reports',
      'Limits',
      'Slowest file, s',
    ],
    [
      ...results.map(({ row }) => row),
      ...(results.length > 1
        ? [['Geometric mean', '', '', meanOf('plugin'), meanOf('peer'), '', '', '']]
        : []),
    ],
  );
}
