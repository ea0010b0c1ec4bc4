import plugin from '../index.ts';
import { RULE_HELP } from './help.ts';
import { parsed } from './options.ts';
import { pageOf, ruleNamed } from './rule-pages.ts';
import type { Io } from './terminal/io.ts';
import { UsageError } from './usage-error.ts';

/** `kafka-transactions rule`: returns the exit code. */
export function ruleCommand(args: readonly string[], { stdout }: Io): number {
  const { positionals } = parsed(args, {}, RULE_HELP);
  if (positionals.length > 1) {
    throw new UsageError('Name one rule.');
  } else if (positionals[0] !== undefined) {
    stdout.write(pageOf(ruleNamed(positionals[0])));
  } else {
    for (const [name, { meta }] of Object.entries(plugin.rules)) {
      stdout.write(`${name}\n  ${meta?.docs?.description ?? ''}\n`);
    }
  }
  return 0;
}
