/*
 * `kafka-transactions runner`: prints a module of runners/, in one of the forms that the build has written to
 * dist/runners.
 */
import manifest from '../../package.json' with { type: 'json' };
import { PACKAGED_CLIENTS } from './client-choice.ts';
import { parsed } from './options.ts';
import {
  chooseModule,
  MODULE_OPTIONS,
  moduleOptionsHelp,
  moduleText,
  writeCaveats,
} from './printed-module.ts';
import type { Io } from './terminal/io.ts';
import { UsageError } from './usage-error.ts';

const RUNNER_HELP = `Usage: kafka-transactions runner [options] > src/transaction-runner.ts

Prints a module to keep in your own source. It depends only on your Kafka client.
createTransactionRunner(createProducer) returns { run(work), close() }. run queues overlapping
calls, commits or aborts, and replaces the producer after a failure.

${moduleOptionsHelp(PACKAGED_CLIENTS)}`;

const VERSION_PLACEHOLDER = '0.0.0-source';

export function runnerCommand(args: readonly string[], io: Io): number {
  const { values, positionals } = parsed(args, MODULE_OPTIONS, RUNNER_HELP);
  if (positionals[0] !== undefined) {
    throw new UsageError(
      `Unexpected argument '${positionals[0]}'. Name the client with --client, and redirect the output to a file.`,
    );
  }
  const choice = chooseModule(values, PACKAGED_CLIENTS, io.cwd);
  io.stdout.write(
    moduleText(`runners/${choice.client}`, choice).replace(VERSION_PLACEHOLDER, manifest.version),
  );
  writeCaveats(choice, io);
  return 0;
}
