/* Ends the paths that the engine abandons. A limit goes into the ledger, and any other end fires `ended`. */
import type { Site } from '../../domain/sites.ts';
import type { Outcome, State } from '../../domain/state.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { namesBegin } from '../../selection/relevance.ts';
import type { Limit } from './ledger.ts';
import type { Invocation, Interpreter, PathEnd } from '../interpreter.ts';
import { runState } from '../run-state.ts';

/** @param fn - The function that the path would have executed. */
export function noteLimit(
  interpreter: Interpreter,
  kind: Limit['kind'],
  site: Site,
  state: State,
  fn: IrFunction,
): void {
  // A wiring file runs only to supply dependencies. Its limits are reported when it is linted itself.
  if (interpreter.wiring) return;
  // In a file that begins no transaction itself, an entry point gets only a part of its steps at first. The
  // rest is its reserve, which it gets when it reaches a transaction that no other file checks.
  const isInCaller = interpreter.reserve > 0;
  const begins = fn.at.file === interpreter.project.linted.file && namesBegin(fn);
  interpreter.ledger.noteLimit({
    kind,
    site,
    isInCaller,
    mayHideMistake: !isInCaller && (state.hasTransactionOrError || begins),
  });
}

/** Records that an error is looked up in a table that was too large to evaluate. */
export function noteOversizedTable({ ledger }: Interpreter, { errors }: State, site: Site): void {
  if (errors.some(({ table }) => table)) ledger.noteLimit({ kind: 'rows', site, mayHideMistake: true });
}

/**
 * Counts the paths that end in an installed package with a TypeError, as in `this.serializer.encode(record)`
 * without a serializer. If no path succeeds, package-calls.ts repeats the call with `areIgnored` set.
 */
export const typeErrorsOf = runState<{ count: number; areIgnored: boolean }>(() => ({
  count: 0,
  areIgnored: false,
}));

export const ignoresTypeErrorAt = (interpreter: Interpreter, { at }: Site): boolean =>
  typeErrorsOf(interpreter).areIgnored && interpreter.project.isInstalled(at.file);

/** Ends a path that reaches no exit. Nothing is concluded from it, and `explain` gives the reason. */
export function endPath(
  interpreter: Interpreter,
  { state, site }: Pick<Invocation, 'state' | 'site'>,
  reason: PathEnd,
): Outcome[] {
  if (reason === 'nullish' && interpreter.project.isInstalled(site.at.file)) {
    typeErrorsOf(interpreter).count++;
  }
  interpreter.events.ended(state, site, reason);
  return [];
}
