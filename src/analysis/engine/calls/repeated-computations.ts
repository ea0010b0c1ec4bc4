/* Relates what a second attempt computes to what the first one did, so that their records can be compared. */
import { oncePer } from '../../../support/memoize.ts';
import { has, Status } from '../../domain/errors.ts';
import { encloses } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { printFunction } from '../../ir/print.ts';
import type { Interpreter } from '../interpreter.ts';
import { runState } from '../run-state.ts';

/** For each symbolic result of a call, whether a path with an error has computed it too. */
export const recomputationsOf = runState(() => new Map<Value, boolean>());

/** A text that is equal for two copies of a function's source. */
export const codeOf = oncePer((fn: IrFunction, { project }: Interpreter): string => {
  const module = project.moduleOf(fn.at.file);
  if (!module) return `${fn.at.file}:${fn.at.start}`;
  // Positions are removed from the printed IR, since they differ between the copies.
  const bodies = module.functions
    .filter(({ at }) => encloses(fn.at, at))
    .map((inner) => printFunction(inner, module).replace(/@\d+|line \d+$|^ +\d+|\^/gm, ''));
  return [...fn.names, ...bodies].join();
});

const skippedCallbacks = runState(() => new Map<Value, Set<IrFunction>>());

/**
 * Whether the callback of `orders.map(toMessage)` is skipped. Outside a transaction it always is. After an
 * error, it is skipped again until a new transaction begins, so that the same list gives the same value.
 */
export function skipsCallback(interpreter: Interpreter, state: State, items: Value, fn: IrFunction): boolean {
  if (!state.hasTransactionOrError) {
    skippedCallbacks(interpreter).getOrInsert(items, new Set()).add(fn);
    return true;
  }
  return (
    state.errors.some((error) => !has(error, Status.Restarted)) &&
    [...(skippedCallbacks(interpreter).get(items) ?? [])].some(
      (skipped) => skipped === fn || codeOf(skipped, interpreter) === codeOf(fn, interpreter),
    )
  );
}
