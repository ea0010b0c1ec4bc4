/* How a change may be applied, and why. Each check of a change gives one of these values, and the weakest one decides. */

/** `--fix` applies an autofix, and `--unsafe-fixes` a complete suggestion too. Only an editor offers a partial one. */
const TIERS = ['autofix', 'complete', 'partial', 'none'] as const;

export interface Applicability {
  readonly tier: (typeof TIERS)[number];
  /** Sentences that say what a suggestion leaves to the user, or why there is no change. */
  readonly reasons: readonly string[];
}

const of = (tier: Applicability['tier'], ...reasons: string[]): Applicability => ({ tier, reasons });

export const SAFE = of('autofix');
export const NEEDS_REVIEW = of('complete');
export const ENDS_SCRIPT = of('complete', 'An error then ends the script.');
export const STILL_OPEN = of('complete', 'The transaction must still be aborted.');
export const STILL_BROKEN = of('complete', 'A broken producer must still be recreated.');
export const STILL_CONSUMING = of('complete', 'The process must still exit if the producer breaks.');

export const UNKNOWN_CALLERS = of('partial', 'Check that every caller handles the rejection.');
export const CALLERS_PRODUCER = of('partial', 'Check that every caller then replaces the producer.');
export const KEPT_PRODUCER = of('partial', 'The producer is not replaced: check that the process then ends.');
export const NEEDS_RESTART = of('partial', 'Check that a supervisor restarts the process.');

export const OTHER_SHAPE = of('none', 'No change is known for code of this shape.');
export const OTHER_FILE = of('none', 'The code to change is in another file.');
export const UNKNOWN_CLIENT = of(
  'none',
  'The change depends on the client, and package.json does not name just one.',
);
export const TOO_COSTLY = of('none', 'The file is too costly to verify a change.');
export const UNRESOLVED = of('none', 'The usual change would leave this mistake, or add another.');
export const OUTDATES_COMMENT = of('none', 'The value to change has a comment.');
export const RECOVERS = of('none', 'The handler may be meant to carry on, which a rethrow would prevent.');
export const SKIPS_WORK = of('none', 'A rethrow would skip clean-up or other work.');
export const UNHANDLED = of('none', 'A rethrow would reach a caller or library that may not handle it.');
export const ASSUMES_ABORT = of('none', 'The rest of the handler may treat a failed commit as aborted.');
export const LOSES_RECOVERY = of('none', 'The change would stop the program from recovering from an error.');
export const LOSES_RECORD = of('none', 'Without the retry, the kept producer could lose its next record.');
export const DOUBLES_RECORD = of(
  'none',
  'An error after the commit would make the consumer repeat its output.',
);

export const safeIf = (condition: boolean): Applicability => (condition ? SAFE : NEEDS_REVIEW);

/** The lowest tier. A suggestion keeps the reasons of all, and a refusal its first. */
export function weakest(...all: readonly Applicability[]): Applicability {
  const tier = TIERS.findLast((one) => all.some((other) => other.tier === one)) ?? 'autofix';
  const refusal = all.find((one) => one.tier === 'none');
  return refusal ?? of(tier, ...new Set(all.flatMap(({ reasons }) => reasons)));
}
