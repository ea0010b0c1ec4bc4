import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { CheckResult } from '../../src/cli/check/result.js';

export interface CheckRun extends Pick<CheckResult, 'reports' | 'notes' | 'errors'> {
  /** Undefined if the build does not count them. */
  readonly steps: number | undefined;
}

const COUNT_STEPS = new URL('count-steps.mjs', import.meta.url).href;

/** Runs a build's `check` in a folder. With `strict`, it loads no configuration or other code from there. */
export async function runCheck(build: string, cwd: string): Promise<CheckRun> {
  const command = [
    path.join(build, 'dist/kafka-transactions.js'),
    'check',
    '--preset=strict',
    '--format=json',
  ];
  const child = spawn(process.execPath, ['--import', COUNT_STEPS, ...command], {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  const read = (descriptor: number): Promise<string> => text(child.stdio[descriptor] as Readable);
  const [json, log, steps] = await Promise.all([read(1), read(2), read(3), once(child, 'close')]);
  // The exit code is also 2 if only one file does not parse. That file is then among the errors.
  if (!json.startsWith('{')) {
    throw new Error(
      `The build in ${build} failed (${String(child.signalCode ?? child.exitCode)}): ${log.trim()}`,
    );
  }
  const { reports, notes, errors } = JSON.parse(json) as CheckResult;
  return { reports, notes, errors, steps: steps === '' ? undefined : Number(steps) };
}
