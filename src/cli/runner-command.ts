/* `kafka-transactions runner`: prints a module of runners/, in one of the forms that the build has written to dist/runners. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { parsed } from './options.js';
import { writeMessages } from './output.js';
import { chooseRunner, javaScriptFlagAt } from './runner-choice.js';
import type { Io } from './terminal-io.js';
import { UsageError } from './usage-error.js';

const RUNNER_HELP = `Usage: kafka-transactions runner [options] > src/transaction-runner.ts

Prints a module to keep in your own source. It depends only on your Kafka client.
createTransactionRunner(createProducer) returns { run(work), close() }. run queues overlapping
calls, commits or aborts, and replaces the producer after a failure.

Options:
      --client NAME   kafkajs, confluent, rdkafka or platformatic; by default the one in
                      package.json. confluent is the KafkaJS API of Confluent's client, and
                      rdkafka also serves its RdKafka API
      --js            print an ES module instead of TypeScript
      --cjs           print a CommonJS module instead of TypeScript
  -h, --help          show this help

Exit codes:
  0  printed
  2  invalid usage, or package.json does not tell the client
`;

function runnerText(file: string): string {
  const root = path.dirname(createRequire(import.meta.url).resolve(`${manifest.name}/package.json`));
  return readFileSync(path.join(root, 'dist/runners', `${file}.txt`), 'utf8');
}

export function runnerCommand(args: readonly string[], io: Io): number {
  const options = {
    client: { type: 'string' },
    js: { type: 'boolean' },
    cjs: { type: 'boolean' },
  } as const;
  const { values, positionals } = parsed(args, options, RUNNER_HELP);
  if (positionals[0] !== undefined)
    throw new UsageError(
      `Unexpected argument '${positionals[0]}'. Name the client with --client, and redirect the output to a file.`,
    );
  if (values.js && values.cjs) throw new UsageError('Choose one of --js and --cjs.');
  const { client, original, installed } = chooseRunner(values.client, io.cwd);
  const form = values.js ? 'js' : values.cjs ? 'cjs' : 'ts';
  const text = runnerText(`${client}.${form}`).replace('0.0.0-source', manifest.version);
  io.stdout.write(text.replace(`from '${original}'`, `from '${installed}'`));
  const flag = form === 'ts' && javaScriptFlagAt(io.cwd);
  if (flag)
    writeMessages(
      [`note: Printed TypeScript, but this project has no tsconfig.json. For JavaScript, add ${flag}.`],
      io,
    );
  return 0;
}
