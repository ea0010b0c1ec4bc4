/* Recognises constant tables, and the code that builds them or searches them for an error. */
import { oncePer } from '../../../support/memoize.ts';
import { contentsOf, type HeapObject } from '../../domain/heap.ts';
import { reachable } from '../../domain/reachability.ts';
import { isWithin } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { libraryNameOf, ownersOf, freshTermsOf, shapeOf, type Value } from '../../domain/values.ts';
import type { IrFunction, Operand } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { errorsIn } from '../errors/error-flow.ts';
import type { Invocation, Interpreter, Position } from '../interpreter.ts';
import { runState } from '../run-state.ts';

/** Whether a value depends on the input or on a transaction. */
const isVarying = (value: Value): boolean =>
  value.kind === 'promise' ||
  value.taint !== 0 ||
  shapeOf(value)?.is === 'client' ||
  freshTermsOf(value).length > 0 ||
  ownersOf(value).some((owner) => owner.kind === 'term' && owner.op === 'arguments');

/** Whether a list is a constant table: all its rows are known, and neither they nor their fields vary. */
export const isTable = (state: State, list: HeapObject | undefined): boolean =>
  list?.kind === 'list' &&
  list.isExact &&
  !list.isOpen &&
  !list.items.some((row) => isVarying(row) || contentsOf(state.get(row)).some(isVarying));

/** Whether the code is in the handler of an error, or in a function that has received or captured one. */
export function holdsError(interpreter: Interpreter, state: State, { frame, site }: Position): boolean {
  if (!frame || state.errors.length === 0) return false;
  return (
    errorsIn(interpreter, state, [frame.closure, ...frame.args], 'local') !== 0 ||
    state.errors.some(({ origins }) =>
      origins.some(({ handler }) => handler?.caller === frame.site && isWithin(site, handler)),
    )
  );
}

/**
 * Whether the code sets up data outside a transaction: at the top level, in a constructor, or in a function
 * that only computes.
 */
export function isSetUp(interpreter: Interpreter, state: State, { frame }: Position): boolean {
  const fn = frame?.closure.fn;
  if (!fn || state.hasTransactionOrError || frame.buildsException) return false;
  return (
    fn.kind === 'module' || fn.kind === 'constructor' || (!fn.isAsync && !interpreter.project.isRelevant(fn))
  );
}

const isCalledFromTopLevel = (frame: Position['frame']): boolean =>
  frame?.parent ? isCalledFromTopLevel(frame.parent) : frame?.closure.fn.kind === 'module';

/** Whether the code runs while an installed file is loaded, as a compiler's helper does. */
export const isPackageSetUp = (interpreter: Interpreter, { site, frame }: Position): boolean =>
  interpreter.project.isInstalled(site.at.file) && isCalledFromTopLevel(frame);

/** Whether the code may build a table, or search one for an error. */
export const isTableCode = (interpreter: Interpreter, state: State, position: Position): boolean =>
  isSetUp(interpreter, state, position) ||
  holdsError(interpreter, state, position) ||
  isPackageSetUp(interpreter, position);

/**
 * Resolves an imported collection or key, if the code may build a table from it or search it for an error.
 */
export function resolveTable(
  interpreter: Interpreter,
  state: State,
  value: Value,
  position: Position,
): Value {
  if (value.kind !== 'term') return value;
  const library = libraryNameOf(value);
  if (library !== undefined) return interpreter.models.dataOf(interpreter, library) ?? value;
  return interpreter.isLazy(value) && isTableCode(interpreter, state, position)
    ? interpreter.force(state, value)
    : value;
}

/**
 * Whether an object looks like a table of errors: a list of rows, or a record or a map with keys such as `47`
 * and `NOT_COORDINATOR`.
 */
const looksLikeTable = (state: State, object: HeapObject): boolean =>
  contentsOf(object).length > 1 &&
  (object.kind === 'list'
    ? isTable(state, object)
    : [...object.fields.keys()].every((key) => /^[-\dA-Z]/.test(key)));

/** Whether a call may build a classifier, as `const classify = classifierFor(ROWS)` does. */
export function passesTable(interpreter: Interpreter, call: Invocation): boolean {
  const { state, args, code } = call;
  if (code?.isDiscarded || code?.isAwaited || !isSetUp(interpreter, state, call)) return false;
  return [...reachable(interpreter.values, state, args, 'local')].some((part) => {
    const object = part.kind === 'object' ? state.get(part) : undefined;
    return object !== undefined && looksLikeTable(state, object);
  });
}

/**
 * How many literals and calls of a function have a constant part, as `{ code: 47 }` and `table.set(47, kind)`
 * do.
 */
export const writtenRowsOf = oncePer((fn: IrFunction): number => {
  const rows: (readonly { readonly value: Operand }[])[] = [
    ...instructionsOf([fn], 'list').map(({ items }) => items),
    ...instructionsOf([fn], 'object').map(({ properties }) => properties),
    ...instructionsOf([fn], 'call').map(({ args }) => args),
  ];
  // An operand that is a number is a register, and any other is a constant.
  return rows.filter((parts) => parts.some(({ value }) => typeof value !== 'number')).length;
});

const tablesByRow = runState(() => new Map<Value, readonly Value[]>());

/** Records that these values are the rows of one table. A row of several tables keeps the longest. */
export function noteRows(interpreter: Interpreter, rows: readonly Value[]): void {
  const tables = tablesByRow(interpreter);
  for (const row of rows) {
    if (row.kind === 'object' && (tables.get(row)?.length ?? 0) < rows.length) tables.set(row, rows);
  }
}

/**
 * Whether a field is a column in which the rows of a table differ. It is then taken to be constant, even if
 * the program assigns a field of that name somewhere, as in `error.category = row.category`. State such as
 * `{ failures: 0 }` starts equal in all rows.
 */
export function isConstantColumn(interpreter: Interpreter, row: Value, name: string): boolean {
  const fieldOf = (address: Value): Value | undefined => interpreter.shared.get(address)?.fields.get(name);
  const rows = tablesByRow(interpreter).get(row) ?? [];
  return fieldOf(row)?.kind === 'constant' && rows.some((other) => fieldOf(other) !== fieldOf(row));
}
