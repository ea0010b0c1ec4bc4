import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/**
 * @typedef {object} Usage
 * @property {number} time CPU time in milliseconds.
 * @property {number} memory Peak memory in MiB.
 * @property {number} reports
 * @property {number} unparsed The number of files with a syntax error.
 * @property {number} [files]
 * @property {number} [limits] The reports that say that the analysis has reached a limit.
 * @property {{ file: string, time: number } | undefined} [slowest] The file in which the plugin's rules took longest.
 */

/**
 * Runs a script of this folder once per job and round, and keeps each job's least time and memory. The jobs take turns, so that a change
 * in the machine's load affects all of them.
 *
 * @param {string} script Reads a job as JSON from its standard input and prints a {@link Usage}.
 * @param {readonly object[]} jobs
 * @param {number} rounds
 * @param {number} [timeout] For one process, in milliseconds.
 * @returns {Usage[]} Empty if a process has run out of time.
 */
export function measure(script, jobs, rounds, timeout) {
  /** @type {Usage[]} */
  const least = [];
  for (let round = 0; round < rounds; round++) {
    for (const [index, job] of jobs.entries()) {
      const { stdout, status, error } = spawnSync(
        process.execPath,
        ['--no-warnings', join(import.meta.dirname, script)],
        {
          input: JSON.stringify(job),
          encoding: 'utf8',
          stdio: ['pipe', 'pipe', 'inherit'],
          timeout,
        },
      );
      if (error && 'code' in error && error.code === 'ETIMEDOUT') return [];
      if (status !== 0) throw new Error(`${script} failed.`, { cause: error });
      /** @type {Usage} */
      const usage = JSON.parse(stdout);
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
