import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { waitUntil } from '../../harness/wait.ts';
import type { Call, ServiceOptions } from './service.ts';

/** Far longer than the last calls take on a healthy cluster. */
const EXIT_TIMEOUT_MS = 60_000;

/** Starts service.ts, and records what its runner says of each call. */
export function startService(options: ServiceOptions) {
  const args = [...process.execArgv, path.join(import.meta.dirname, 'service.ts'), JSON.stringify(options)];
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const kill = (): boolean => child.kill('SIGKILL');
  process.once('exit', kill);
  const closed = once(child, 'close').finally(() => process.off('exit', kill));
  const calls: Call[] = [];
  createInterface(child.stdout).on('line', (line) => calls.push(JSON.parse(line) as Call));
  const callsThatAre = (...outcomes: Call['outcome'][]): Call[] =>
    calls.filter(({ outcome }) => outcomes.includes(outcome));

  return {
    name: options.name,

    /** Waits for a few more commits, unless the process has crashed. */
    async progress(): Promise<void> {
      const goal = callsThatAre('committed').length + 4;
      await waitUntil(
        `${options.name} commits again`,
        () => child.exitCode !== null || callsThatAre('committed').length >= goal,
      );
    },

    async stop(): Promise<void> {
      child.stdin.end();
      const timer = setTimeout(kill, EXIT_TIMEOUT_MS);
      await closed;
      clearTimeout(timer);
    },

    /**
     * Compares the outcomes with the number of committed copies of each value. Every count in `faults` must
     * be 0.
     */
    judge(copies: ReadonlyMap<string, number>) {
      const isCommitted = (value: string): boolean => copies.has(value);
      const valuesOf = (some: Call[]): string[] => some.flatMap(({ values }) => values);
      return {
        calls: {
          committed: callsThatAre('committed').length,
          aborted: callsThatAre('aborted').length,
          'in doubt': callsThatAre('in-doubt').length,
        },
        faults: {
          lost: valuesOf(callsThatAre('committed')).filter((value) => !isCommitted(value)).length,
          doubled: valuesOf(calls).filter((value) => (copies.get(value) ?? 0) > 1).length,
          'not aborted': valuesOf(callsThatAre('aborted', 'thrown')).filter(isCommitted).length,
          partial: callsThatAre('in-doubt').filter(
            ({ values }) => values.some(isCommitted) && !values.every(isCommitted),
          ).length,
          exit: child.killed ? 'hung' : (child.exitCode ?? child.signalCode),
        },
      };
    },
  };
}
