// What the plugin adds to an edit in a long-lived process, and whether that process grows.

import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import type { Job, Result } from './edit-process.ts';
import { COMPILED } from './measure.ts';
import { median, withRange } from './statistics.ts';
import { table } from '../table.ts';

const EDITS_PER_ROUND = 5;
const CHECKPOINTS = [100, 500, 1000];

const resultOf = (job: Job): Result =>
  JSON.parse(
    execFileSync(process.execPath, ['--no-warnings', '--expose-gc', join(COMPILED, 'edit-process.js')], {
      input: JSON.stringify(job),
      encoding: 'utf8',
    }),
  ) as Result;

export const benchEdits = (checkouts: readonly string[], rounds: number): string =>
  table(
    ['Repository', 'Slowest file', 'With this plugin', 'Elapsed, ms'],
    checkouts.map((cwd) => {
      const { file, edits } = resultOf({ cwd, timedEdits: rounds * EDITS_PER_ROUND, checkpoints: [] });
      return [
        basename(cwd),
        basename(file),
        withRange(edits.map(({ baseline, withPlugin }) => withPlugin / baseline)),
        median(edits.map(({ withPlugin }) => withPlugin)).toFixed(0),
      ];
    }),
  );

export const benchMemory = (checkouts: readonly string[]): string =>
  table(
    ['Repository', 'Slowest file', ...CHECKPOINTS.map((count) => `MiB after ${count} edits`)],
    checkouts.map((cwd) => {
      const { file, heaps } = resultOf({ cwd, timedEdits: 0, checkpoints: CHECKPOINTS });
      return [basename(cwd), basename(file), ...heaps.map((heap) => heap.toFixed(1))];
    }),
  );
