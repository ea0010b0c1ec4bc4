import manifest from '../../package.json' with { type: 'json' };
import { asOneRun } from '../analysis/project/snapshot.ts';
import { checkCommand } from './check/command.ts';
import { explainCommand } from './explain/explain-command.ts';
import { HELP } from './help.ts';
import { mapCommand } from './map/map-command.ts';
import { HelpRequest, parsed } from './options.ts';
import { writeMessages } from './output.ts';
import { recipeCommand } from './recipe-command.ts';
import { ruleCommand } from './rule-command.ts';
import { runnerCommand } from './runner-command.ts';
import { taxonomyCommand } from './taxonomy-command.ts';
import type { Io } from './terminal/io.ts';
import { UsageError } from './usage-error.ts';

const COMMANDS: Readonly<Record<string, (args: readonly string[], io: Io) => number | Promise<number>>> = {
  check: checkCommand,
  explain: explainCommand,
  map: mapCommand,
  recipe: recipeCommand,
  rule: ruleCommand,
  runner: runnerCommand,
  taxonomy: taxonomyCommand,
};

/** Handles a command line that names no command, such as `--version`. Returns the exit code. */
function runWithoutCommand(args: readonly string[], io: Io): number {
  const [first] = args;
  if (first !== undefined && !first.startsWith('-')) {
    const names = new Intl.ListFormat('en-GB').format(Object.keys(COMMANDS));
    throw new UsageError(`Unknown command '${first}'. The commands are ${names}.`);
  }

  const { values } = parsed(args, { version: { type: 'boolean', short: 'v' } });
  if (!values.version && !values.help) {
    io.stderr.write(HELP);
    return 2;
  }
  io.stdout.write(values.version ? `${manifest.version}\n` : HELP);
  return 0;
}

/**
 * Runs the command line. Returns the exit code: 0 if nothing is wrong, 1 if a rule reports an error, 2 for
 * invalid usage or an unreadable file.
 */
export async function run(args: readonly string[], io: Io): Promise<number> {
  const [first = '', ...rest] = args;
  const command = Object.hasOwn(COMMANDS, first) ? COMMANDS[first] : undefined;
  try {
    return command ? await asOneRun(() => command(rest, io)) : runWithoutCommand(args, io);
  } catch (error) {
    if (error instanceof HelpRequest) {
      io.stdout.write(error.message);
      return 0;
    }
    if (!(error instanceof UsageError)) throw error;
    writeMessages(`kafka-transactions: ${error.message}`.split('\n'), io);
    const help = command ? `${first} --help` : '--help';
    io.stderr.write(`Try: kafka-transactions ${help}\n`);
    return 2;
  }
}
