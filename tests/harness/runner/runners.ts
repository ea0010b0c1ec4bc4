// The runners, and how a program of the docs finds the one that it imports.

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { RUNNER_CLIENTS, runnerSource, type RunnerClient } from '../../../scripts/build/runner-source.ts';
import { root } from '../../../scripts/root.ts';
import { onceByKey } from '../../../src/support/memoize.ts';
import { compiledProgram } from '../oracle/program.ts';

export { RUNNER_CLIENTS, runnerSource, type RunnerClient };

export const RUNNER_SPECIFIER = './transaction-runner.js';

/** The package that each runner is written for. */
export const RUNNERS = {
  kafkajs: 'kafkajs',
  confluent: '@confluentinc/kafka-javascript',
  rdkafka: 'node-rdkafka',
  platformatic: '@platformatic/kafka',
} as const;

/** The client that a program imports; kafkajs if it names none. */
const clientOf = (code: string): RunnerClient =>
  RUNNER_CLIENTS.find((client) => code.includes(`'${RUNNERS[client]}'`)) ?? 'kafkajs';

/** Writes a runner to disk, where other test processes may be reading it, and returns its path. */
export const runnerFile = onceByKey((client: RunnerClient): string => {
  const file = path.join(root, '.cache/runners', client, 'transaction-runner.ts');
  const source = runnerSource(client);
  if (!existsSync(file) || readFileSync(file, 'utf8') !== source) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, source);
    renameSync(`${file}.${process.pid}`, file);
  }
  return file;
});

/** The exports of a runner, for programs that the tests evaluate themselves. */
export const runnerExports = onceByKey(
  (client: RunnerClient): object =>
    compiledProgram('transaction-runner.ts', runnerSource(client)).instantiate({
      require: createRequire(import.meta.url),
      process,
      console,
    }).exports,
);

/** A name under which to lint a program of the docs: beside its client's runner, if it imports one. */
export const exampleFile = ({ code, language }: { code: string; language: string }): string =>
  path.join(
    code.includes(RUNNER_SPECIFIER) ? path.dirname(runnerFile(clientOf(code))) : '',
    `example.${language}`,
  );
