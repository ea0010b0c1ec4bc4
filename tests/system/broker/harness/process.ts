// Runs a program of the docs as a process of its own, with the clients' default settings.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENT_PACKAGES } from '../clients/index.ts';
import { withScenarioNames } from './program.ts';
import type { Application } from './scenario.ts';
import { waitUntil } from '../../../harness/wait.ts';

export interface Process {
  readonly closed: Promise<unknown>;
  /** What it has written to stderr so far. */
  log(): string;
  kill(signal: NodeJS.Signals): void;
  /** Waits for its end. Null if a signal has ended it. */
  exitCode(): Promise<number | null>;
}

/** Writes the files to a temporary folder and runs `entry`. The process is killed when its scenario ends. */
export function startProcess(
  application: Application,
  entry: string,
  files: Readonly<Record<string, string>>,
  env: NodeJS.ProcessEnv = {},
): Process {
  const folder = mkdtempSync(path.join(tmpdir(), 'recipe-'));
  symlinkSync(CLIENT_PACKAGES, path.join(folder, 'node_modules'));
  for (const [name, code] of Object.entries(files)) {
    writeFileSync(path.join(folder, name), withScenarioNames(code, application));
  }
  const child = spawn(process.execPath, [path.join(folder, entry)], {
    env: { ...process.env, POD_NAME: application.instance, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  let isClosed = false;
  const closed = once(child, 'close').then(() => (isClosed = true));
  child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
  application.onExit(() => {
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true });
    return closed;
  });
  return {
    closed,
    log: () => log,
    kill: (signal) => child.kill(signal),
    async exitCode() {
      await waitUntil('the process ends', () => isClosed);
      return child.exitCode;
    },
  };
}

export interface SupervisedProcess {
  /** The exit code of each run that has ended; null if a signal has ended it. */
  readonly exitCodes: readonly (number | null)[];
  /** What all runs have written to stderr. */
  log(): string;
}

/** Like `startProcess`, but starts the program again a second after each end, until its scenario ends. */
export function superviseProcess(...args: Parameters<typeof startProcess>): SupervisedProcess {
  const [application] = args;
  const runs: Process[] = [];
  const exitCodes: (number | null)[] = [];
  async function keepRunning(): Promise<void> {
    while (!application.hasExited) {
      const run = startProcess(...args);
      runs.push(run);
      await run.closed;
      exitCodes.push(await run.exitCode());
      await sleep(1000);
    }
  }
  void keepRunning();
  return { exitCodes, log: () => runs.map((run) => run.log()).join('') };
}
