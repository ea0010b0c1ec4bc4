import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { CheckResult } from '../../src/cli/check/result.ts';

export interface CheckRun extends Pick<CheckResult, 'reports' | 'notes' | 'errors'> {
  /** Undefined if the build does not count them. */
  readonly steps: number | undefined;
}

export interface MeasuredRun extends CheckRun {
  /** The elapsed time of the whole process. */
  readonly seconds: number;
  readonly peakMiB: number;
}

const PROBES = ['count-steps.mjs', 'peak-memory.mjs'].map(
  (name) => `--import=${new URL(name, import.meta.url).href}`,
);

/** A build without pruning may not finish a large project. */
const TIMEOUT_MINUTES = 10;

/** Runs a build's `check` in a folder. With `strict`, it loads no configuration or other code from there. */
export async function runCheck(build: string, cwd: string): Promise<MeasuredRun> {
  const command = [
    path.join(build, 'dist/kafka-transactions.js'),
    'check',
    '--preset=strict',
    '--format=json',
  ];
  const start = performance.now();
  const child = spawn(process.execPath, [...PROBES, ...command], {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe'],
    timeout: TIMEOUT_MINUTES * 60_000,
    killSignal: 'SIGKILL',
  });
  const read = (descriptor: number): Promise<string> => text(child.stdio[descriptor] as Readable);
  const [json, log, steps, peakKiB] = await Promise.all([
    read(1),
    read(2),
    read(3),
    read(4),
    once(child, 'close'),
  ]);
  const seconds = (performance.now() - start) / 1000;
  if (child.killed) throw new Error(`The build in ${build} took over ${TIMEOUT_MINUTES} minutes.`);
  // The exit code is also 2 if only one file does not parse. That file is then among the errors.
  if (!json.startsWith('{')) {
    throw new Error(
      `The build in ${build} failed (${String(child.signalCode ?? child.exitCode)}): ${log.trim()}`,
    );
  }
  const { reports, notes, errors } = JSON.parse(json) as CheckResult;
  return {
    reports,
    notes,
    errors,
    steps: steps === '' ? undefined : Number(steps),
    seconds,
    peakMiB: Number(peakKiB) / 1024,
  };
}
