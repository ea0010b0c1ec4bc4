import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Where the measured scripts are, as JavaScript. */
export const COMPILED = join(import.meta.dirname, '../../.cache/bench');

export interface Usage {
  /** CPU time in milliseconds. */
  readonly time: number;
  /** Elapsed time in milliseconds. */
  readonly elapsed?: number;
  /** Peak memory in MiB. */
  readonly memory: number;
  readonly reports: number;
  /** The number of files with a syntax error. */
  readonly unparsed: number;
  readonly files?: number;
  /** The reports that say that the analysis has reached a limit. */
  readonly limits?: number;
  /** The file in which the plugin's rules took longest. */
  readonly slowest?: { file: string; time: number } | undefined;
}

/**
 * Runs a script of this folder once per job and round, and keeps each job's least time and memory. The jobs
 * take turns, so that a change in the machine's load affects all of them.
 *
 * @param script - Reads a job as JSON from its standard input and prints a {@link Usage}.
 * @param timeout - For one process, in milliseconds.
 * @returns Empty if a process has run out of time.
 */
export function measure(script: string, jobs: readonly object[], rounds: number, timeout?: number): Usage[] {
  const least: Usage[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const [index, job] of jobs.entries()) {
      const { stdout, status, error } = spawnSync(
        process.execPath,
        ['--no-warnings', join(COMPILED, script)],
        {
          input: JSON.stringify(job),
          encoding: 'utf8',
          stdio: ['pipe', 'pipe', 'inherit'],
          timeout,
        },
      );
      if (error && 'code' in error && error.code === 'ETIMEDOUT') return [];
      if (status !== 0) throw new Error(`${script} failed.`, { cause: error });
      const usage = JSON.parse(stdout) as Usage;
      const { time, memory } = least[index] ?? usage;
      least[index] = { ...usage, time: Math.min(time, usage.time), memory: Math.min(memory, usage.memory) };
    }
  }
  return least;
}

/** The CPU time of this process so far, in milliseconds. */
export function cpuTime() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The peak memory of this process so far, in MiB. */
export const peakMemory = () => process.resourceUsage().maxRSS / 1024;
