import { parseArgs, type ParseArgsConfig } from 'node:util';
import { UsageError } from './usage-error.ts';

type Options = NonNullable<ParseArgsConfig['options']>;

/** Ends a command that was given `--help`. The message is its help. */
export class HelpRequest extends Error {}

/**
 * Parses a command's arguments. Throws a {@link UsageError} that names an invalid one, or a
 * {@link HelpRequest} with `help`.
 */
export function parsed<const O extends Options>(args: readonly string[], commandOptions: O, help?: string) {
  const options = { ...commandOptions, help: { type: 'boolean', short: 'h' } } as const;
  try {
    const result = parseArgs({ args: [...args], options, allowPositionals: true, allowNegative: true });
    if (help !== undefined && (result.values as { help?: boolean }).help) throw new HelpRequest(help);
    return result;
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    // Node's message ends with hints of its own.
    throw new UsageError(error.message.split('. ')[0] ?? error.message);
  }
}

/** @throws UsageError if an option's value is none of the names. */
export function choice<Name extends string>(option: string, value: string, names: readonly Name[]): Name {
  const name = names.find((candidate) => candidate === value);
  if (name) return name;
  throw new UsageError(`--${option} is '${value}', but must be one of ${names.join(', ')}.`);
}
