/*
 * Filters a table by an error, as in `ROWS.filter((row) => row.code === error.code)`. A loop would fork at
 * each row, and test all later rows on every path. Here each row is tested once, for all variants.
 */
import { MAX_ROWS } from '../coverage-limits.ts';
import { variantsOf } from '../domain/errors.ts';
import { heapObject } from '../domain/heap.ts';
import { returning, type Outcome, type State } from '../domain/state.ts';
import type { Value } from '../domain/values.ts';
import { allocate } from '../engine/collections/collections.ts';
import { assume } from '../engine/conditions.ts';
import { errorsIn } from '../engine/errors/error-flow.ts';
import { noteChoice } from '../engine/tables/look-ups.ts';
import { innerCall, type Invocation, type Interpreter, type Native } from '../engine/interpreter.ts';
import { hasWrites } from '../engine/calls/skipped-effects.ts';
import { isTable, noteRows } from '../engine/tables/tables.ts';
import { isRelevant } from '../engine/calls/relevant-calls.ts';

/**
 * The variants of an error for which a predicate accepts a row. Undefined if it may throw, or the error does
 * not decide it.
 */
function variantsAccepting(
  interpreter: Interpreter,
  call: Invocation,
  predicate: Value,
  args: readonly Value[],
  bit: number,
): bigint | undefined {
  const variantsIn = (path: State | undefined): bigint => {
    const error = path?.errors.find((record) => record.bit === bit);
    return error ? variantsOf(error) : 0n;
  };
  let [accepted, rejected] = [0n, 0n];
  for (const { state, value, isThrow } of interpreter.call(predicate, {
    ...innerCall(interpreter, call, call.site, args),
    state: call.state.fork(),
  })) {
    if (isThrow) return undefined;
    const [yes, no] = assume(interpreter, state, value, call.site);
    accepted |= variantsIn(yes);
    rejected |= variantsIn(no);
  }
  // If a variant can go either way, something other than the error decides.
  return accepted & rejected ? undefined : accepted;
}

/**
 * One outcome for each set of rows that some variants select. Undefined unless a table is filtered by one
 * error alone.
 */
function filterByError(interpreter: Interpreter, call: Invocation): Outcome[] | undefined {
  const { state, site, receiver } = call;
  const [predicate] = call.args;
  const table = state.get(receiver);
  if (!table || predicate?.kind !== 'closure' || table.items.length > MAX_ROWS) return undefined;
  const bit = errorsIn(interpreter, state, [predicate], 'local');
  const error = state.errors.find((record) => record.bit === bit);
  if (
    !error ||
    !isTable(state, table) ||
    isRelevant(interpreter, predicate) ||
    hasWrites(interpreter, predicate)
  ) {
    return undefined;
  }
  noteRows(interpreter, table.items);

  // Each row splits every group of variants into those that select it and those that do not.
  let groups: { mask: bigint; items: Value[] }[] = [{ mask: variantsOf(error), items: [] }];
  for (const [index, row] of table.items.entries()) {
    const accepted = variantsAccepting(
      interpreter,
      call,
      predicate,
      [row, interpreter.values.constant(index), receiver],
      bit,
    );
    if (accepted === undefined) return undefined;
    groups = groups
      .flatMap(({ mask, items }) => [
        { mask: mask & accepted, items: [...items, row] },
        { mask: mask & ~accepted, items },
      ])
      .filter(({ mask }) => mask !== 0n);
  }
  return groups.map(({ mask, items }) => {
    const path = state.fork();
    const origins = error.origins.flatMap((origin) =>
      origin.mask & mask ? { ...origin, mask: origin.mask & mask } : [],
    );
    path.updateErrors((record) => (record === error ? { ...record, origins } : record));
    noteChoice(path, bit, site, items.length > 0);
    return returning(path, allocate(interpreter, path, site, heapObject('list', { items })));
  });
}

export const filterList: Native = (interpreter, call) =>
  filterByError(interpreter, call) ?? interpreter.call(interpreter.values.library('unknown.filter'), call);
