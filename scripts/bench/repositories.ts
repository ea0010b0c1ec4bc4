// What the plugin adds to the lint of whole repositories, without and with type information.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { measure, type Usage } from './measure.ts';
import type { Job } from './repository-process.ts';
import { geometricMean, median, withRange } from './statistics.ts';
import { table } from '../table.ts';

/** The repository in a folder, or the checkouts in it if it is none. */
export function checkoutsIn(path: string) {
  const folder = resolve(path);
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) {
    throw new Error(`--project: ${folder} is not a folder.`);
  }
  if (['package.json', '.git'].some((name) => existsSync(join(folder, name)))) return [folder];
  const checkouts = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(folder, name));
  if (checkouts.length === 0) throw new Error(`--project: ${folder} is no repository and contains none.`);
  return checkouts;
}

type Setup = Job['setup'] | 'check';

/** A ratio of the CPU times of two set-ups. */
interface Column {
  readonly title: string;
  readonly of: Setup;
  readonly to: Setup;
}

const UNTYPED: readonly Column[] = [
  { title: 'With this plugin', of: 'recommended, this plugin', to: 'recommended' },
  { title: 'check', of: 'check', to: 'recommended' },
];

const TYPED: readonly Column[] = [
  { title: 'Type-checked lint', of: 'type-checked', to: 'recommended' },
  { title: 'That with this plugin', of: 'type-checked, this plugin', to: 'type-checked' },
];

function usageOf(cwd: string, setup: Setup): Usage {
  const script = setup === 'check' ? 'check-process.js' : 'repository-process.js';
  const [usage] = measure(script, [{ cwd, setup }], 1);
  if (!usage || usage.files === 0) throw new Error(`--project: no file of ${cwd} could be linted.`);
  return usage;
}

function benchRepository(
  cwd: string,
  columns: readonly Column[],
  rounds: number,
): { medians: number[]; row: string[] } {
  const setups = [...new Set(columns.flatMap(({ of, to }) => [to, of]))];
  // A ratio is taken within a round, because the speed of a machine drifts.
  const times = Array.from(
    { length: rounds },
    () => new Map(setups.map((setup) => [setup, usageOf(cwd, setup).time])),
  );
  const ratios = columns.map(({ of, to }) =>
    times.map((time) => (time.get(of) ?? NaN) / (time.get(to) ?? NaN)),
  );
  // Timing each rule has a cost of its own, which must not enter the ratios.
  const { files = 0, unparsed, reports, limits = 0, slowest } = usageOf(cwd, 'this plugin, timed');
  const row = [
    basename(cwd),
    `${files}${unparsed > 0 ? ` (${unparsed} not parsed)` : ''}`,
    (median(times.map((time) => time.get('recommended') ?? NaN)) / 1000).toFixed(1),
    ...ratios.map(withRange),
    String(reports),
    String(limits),
    slowest ? `${slowest.file}: ${(slowest.time / 1000).toFixed(2)}` : '',
  ];
  return { medians: ratios.map(median), row };
}

export function benchRepositories(checkouts: readonly string[], rounds: number, isTyped: boolean): string {
  const columns = isTyped ? [...UNTYPED, ...TYPED] : UNTYPED;
  const results = checkouts.map((cwd) => benchRepository(cwd, columns, rounds));
  const means = columns.map((_, index) =>
    geometricMean(results.map(({ medians }) => medians[index] ?? NaN)).toFixed(2),
  );
  return table(
    [
      'Repository',
      'Files',
      'Baseline, s',
      ...columns.map(({ title }) => title),
      'Reports',
      'Limits',
      'Slowest file, s',
    ],
    [
      ...results.map(({ row }) => row),
      ...(results.length > 1 ? [['Geometric mean', '', '', ...means, '', '', '']] : []),
    ],
  );
}
