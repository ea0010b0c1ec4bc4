import manifest from '../../package.json' with { type: 'json' };
import { asOneRun } from '../analysis/project/snapshot.js';
import { checkCommand } from './check/command.js';
import { explainCommand } from './explain/explain-command.js';
import { HELP } from './help.js';
import { mapCommand } from './map/map-command.js';
import { HelpRequest, parsed } from './options.js';
import { writeMessages } from './output.js';
import { recipeCommand } from './recipe-command.js';
import { ruleCommand } from './rule-command.js';
import { runnerCommand } from './runner-command.js';
import { taxonomyCommand } from './taxonomy-command.js';
import type { Io } from './terminal/io.js';
import { UsageError } from './usage-error.js';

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
