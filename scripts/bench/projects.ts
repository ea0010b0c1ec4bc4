// The cost of linting files on disk, as a ratio to linting them without rules.

import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../root.ts';
import type { Job } from './lint-process.ts';
import { measure } from './measure.ts';
import { table } from '../table.ts';

type Setup = Job['setup'];

const SKIPPED = /^(?:\..*|node_modules|dist|build|coverage|.*\.min\.js|.*\.d\.[cm]?ts)$/;

const sourcesIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (SKIPPED.test(entry.name)) return [];
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return sourcesIn(path);
    return entry.isFile() && /\.[cm]?[jt]sx?$/.test(entry.name) ? [path] : [];
  });

export function inTemporaryFolder(use: (folder: string) => string): string {
  const folder = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A table of what each setup costs on the source files in a folder. */
function compare(title: string, cwd: string, setups: readonly Setup[], rounds: number) {
  const files = sourcesIn(cwd);
  if (files.length === 0) return `${title}: no source files.\n`;
  const all = ['no rules', ...setups];
  const usages = measure(
    'lint-process.js',
    all.map((setup) => ({ setup, cwd, files })),
    rounds,
  );
  const baseline = usages[0]?.time ?? NaN;
  return table(
    [
      `${title} (${files.length} linted, whole process)`,
      'CPU ms',
      'Ratio',
      'Peak MiB',
      'Reports',
      'Not parsed',
    ],
    usages.map(({ time, memory, reports, unparsed }, index) => [
      all[index] ?? '',
      time.toFixed(0),
      (time / baseline).toFixed(2),
      memory.toFixed(0),
      String(reports),
      String(unparsed),
    ]),
  );
}

/** The cost of loading the plugin. A run is short, so it takes more of them. */
export const benchStartup = (rounds: number) =>
  inTemporaryFolder((folder) => {
    writeFileSync(join(folder, 'package.json'), '{}');
    writeFileSync(join(folder, 'add.js'), 'export const add = (a, b) => a + b;\n');
    return compare('One JavaScript file without Kafka', folder, ['empty rules', 'this plugin'], rounds * 5);
  });

/** ESLint's own sources are the project. They are copied because nothing in node_modules is linted. */
export const benchNoKafka = (rounds: number) =>
  inTemporaryFolder((folder) => {
    for (const name of ['lib', 'package.json']) {
      cpSync(join(root, 'node_modules', 'eslint', name), join(folder, name), { recursive: true });
    }
    return compare('A project without Kafka', folder, ['empty rules', 'this plugin'], rounds);
  });
