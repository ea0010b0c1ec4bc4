export interface Output {
  write(text: string): unknown;
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
}

/** The parts of the process that a command uses. */
export interface Io {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The start of a command line that runs this program again. */
  readonly invocation: string;
}

/**
 * Whether to use colour. The flag decides first, then NO_COLOR and FORCE_COLOR, then whether the output is a
 * terminal.
 */
export function wantsColor(asked: boolean | undefined, { stdout, env }: Io): boolean {
  if (asked !== undefined) return asked;
  if (env['NO_COLOR'] !== undefined && env['NO_COLOR'] !== '') return false;
  if (env['FORCE_COLOR'] !== undefined) return env['FORCE_COLOR'] !== '0' && env['FORCE_COLOR'] !== 'false';
  return stdout.isTTY === true && env['TERM'] !== 'dumb';
}

const DEFAULT_WIDTH = 120;

/** The terminal's width, or COLUMNS if the output is not a terminal. */
export function widthOf({ stdout, env }: Io): number {
  const given = Number(env['COLUMNS']);
  if (stdout.columns !== undefined && stdout.columns > 0) return Math.max(20, stdout.columns);
  return Number.isInteger(given) && given > 0 ? Math.max(20, given) : DEFAULT_WIDTH;
}
