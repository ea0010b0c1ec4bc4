// The runners, and how a program of the docs finds the one that it imports.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { onceByKey } from '../../src/cache/memoize.js';
import { compiledProgram } from '../oracle/program.js';

export const RUNNER_SPECIFIER = './transaction-runner.js';

/** The package that each runner is written for. */
export const RUNNERS = {
  kafkajs: 'kafkajs',
  confluent: '@confluentinc/kafka-javascript',
  rdkafka: 'node-rdkafka',
  platformatic: '@platformatic/kafka',
} as const;

export type RunnerClient = keyof typeof RUNNERS;

export const RUNNER_CLIENTS = Object.keys(RUNNERS) as RunnerClient[];

/** The client that a program imports; kafkajs if it names none. */
const clientOf = (code: string): RunnerClient =>
  RUNNER_CLIENTS.find((client) => code.includes(`'${RUNNERS[client]}'`)) ?? 'kafkajs';

export const runnerSource = (client: RunnerClient): string =>
  readFileSync(path.join(import.meta.dirname, '../../runners', client, 'transaction-runner.ts'), 'utf8');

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
  `${code.includes(RUNNER_SPECIFIER) ? `runners/${clientOf(code)}/` : ''}example.${language}`;
