/* Reads and writes captured variables, which live in heap cells. */
import { cell } from '../../domain/heap.ts';
import { Iteration, type Site } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import { Flag, ownersOf, shapeOf, constantTextOf, type Shape, type Value } from '../../domain/values.ts';
import type { IrFunction, Variable } from '../../ir/instructions.ts';
import { UNROLLING } from '../collections/collections.ts';
import { errorsIn, surface } from '../errors/error-flow.ts';
import type { Frame, Interpreter, Position, SharedTarget } from '../interpreter.ts';
import { isRemovalOnSuccess } from '../collections/queues.ts';
import { noteEffect } from '../errors/reactions.ts';
import { noteSharedAssignment } from '../self-clearing-promises.ts';
import { resolveType } from './shapes.ts';
import { initialValues, publish } from '../shared-state.ts';

export const cellOf = (interpreter: Interpreter, scope: Site, variable: Variable): Value =>
  interpreter.values.ref(scope.child(variable, scope.at));

/**
 * A closure for `inner`, made in `scopes`. If `inner` is nested more deeply, the closure is for the function
 * around it that is declared directly in the last scope.
 */
export function closureIn(
  interpreter: Interpreter,
  scopes: readonly Site[],
  inner: IrFunction,
): Value | undefined {
  let fn: IrFunction | undefined = inner;
  while (fn && fn.depth > scopes.length) fn = fn.parent;
  const scope = scopes.at(-1);
  return fn && scope && interpreter.values.closure(fn, scopes, scope.child(fn, fn.at));
}

/**
 * Whether a captured value decides which code a closure runs: a function, a client's method or a string.
 * Closures made by an unrolled iteration are excluded, so that the number of closures stays finite.
 */
function selectsCode(value: Value): boolean {
  if (value.kind === 'bound') return value.target.kind !== 'bound' && selectsCode(value.target);
  if (value.kind === 'closure') return !value.scopes.some((scope) => scope instanceof Iteration);
  return constantTextOf(value) !== undefined || shapeOf(value)?.is === 'member';
}

/** The captured constants of which a closure in a loop needs its own copy. See {@link newClosure}. */
function capturesToCopy(
  interpreter: Interpreter,
  state: State,
  frame: Frame,
  fn: IrFunction,
  isRow: boolean,
): Map<Variable, Value> {
  const copies = new Map<Variable, Value>();
  for (const variable of fn.captures) {
    const isLocalConstant = variable.depth === fn.depth - 1 && variable.writeCount === 1;
    if (!isLocalConstant) continue;
    const value = state.heap.get(cellOf(interpreter, frame.site, variable))?.items[0];
    if (!value) continue;

    const isDataOfRow = isRow && value.kind !== 'closure' && value.kind !== 'bound';
    if (selectsCode(value) || isDataOfRow) copies.set(variable, value);
  }
  return copies;
}

/**
 * Creates a closure. In an unrolled loop such as `for (const name of ['a', 'b']) on(name, () =>
 * handlers[name]())`, each closure gets its own copy of the strings and functions that it captures, so the
 * next iteration does not overwrite them. In a loop over a table, it gets its own copy of the row's data too.
 */
export function newClosure(
  interpreter: Interpreter,
  state: State,
  frame: Frame,
  fn: IrFunction,
  at: () => Position,
): Value {
  let site = frame.site.child(fn, fn.at);
  for (const scope of frame.scopes) if (scope instanceof Iteration) site = site.child(scope, fn.at);

  // On a path with a transaction or an error, a closure gets no copies, and shares all its variables.
  const position = state.hasTransactionOrError ? undefined : at();
  const isRow = position?.rowIteration !== undefined && position.rowIteration !== frame.rowIteration;
  const isInUnrolledLoop = (state.marks & UNROLLING) !== 0 && position?.isInLoop === true;
  if (!isRow && !isInUnrolledLoop) return interpreter.values.closure(fn, frame.scopes, site);

  const copies = capturesToCopy(interpreter, state, frame, fn, isRow);
  for (const [variable, value] of copies) site = site.child(variable, fn.at).child(value, fn.at);
  const scopes =
    copies.size === 0 ? frame.scopes : frame.scopes.with(-1, new Iteration(frame.site, [...copies.keys()]));
  const closure = interpreter.values.closure(fn, scopes, site);
  for (const [variable, value] of copies) {
    state.set(cellOf(interpreter, closure.scopes.at(-1) ?? site, variable), cell(value));
  }
  return closure;
}

/** One outcome for each value, with `remember` applied to its state. */
export function forkOver(
  state: State,
  values: readonly Value[],
  remember: (state: State, value: Value) => void,
): Outcome[] {
  return values.map((value, index) => {
    const path = index === values.length - 1 ? state : state.fork();
    remember(path, value);
    return returning(path, value);
  });
}

function declaredShape(interpreter: Interpreter, scope: Site, { type }: Variable): Shape | undefined {
  const module = type && interpreter.project.moduleOf(scope.at.file);
  return module && resolveType(interpreter, module, type);
}

export function readVariable(
  interpreter: Interpreter,
  state: State,
  scopes: readonly Site[],
  variable: Variable,
): Value | Outcome[] {
  const scope = scopes[variable.depth];
  if (!scope) return interpreter.values.undefined;
  const address = cellOf(interpreter, scope, variable);
  const onPath = state.heap.get(address)?.items[0];
  if (onPath) {
    const declared = onPath.kind === 'term' ? declaredShape(interpreter, scope, variable) : undefined;
    return declared?.is === 'client' ? interpreter.values.typed(onPath, declared) : onPath;
  }

  // This path has not assigned the variable, so it has whatever other entry points may have left in it.
  const initial = state.shared.get(address)?.items[0];
  if (initial && initial.kind !== 'constant' && variable.writers.length === 0) return initial;
  interpreter.events.readShared(initial, variable.name);
  const shape = declaredShape(interpreter, scope, variable);
  const closureOf = (fn: IrFunction): Value | undefined =>
    closureIn(interpreter, scopes.slice(0, variable.depth + 1), fn);
  const values = initialValues(interpreter, {
    address,
    field: undefined,
    initial,
    writers: variable.writers,
    shape,
    closureOf,
  });
  if (values.length === 1 && values[0]) return values[0];
  return forkOver(state, values, (path, value) => {
    path.set(address, cell(value));
  });
}

/**
 * Tells the host that a failed producer is discarded, as by `this.producer = undefined`, if the producer is
 * an unknown value. The heap does not hold such a producer: it is only a term that names its location.
 *
 * @param field - Empty for a variable.
 */
export function releaseUnknownProducer(
  interpreter: Interpreter,
  state: State,
  address: Value,
  field: string,
  value: Value,
  site: Site,
): void {
  const isReadFromHere = (part: Value): boolean => {
    const readsLocation = part.kind === 'term' && (part.op === 'shared' || part.op === 'field');
    return readsLocation && part.args[0] === address && part.name === field;
  };
  const read = state.errors.flatMap(({ producer }) => ownersOf(producer)).find(isReadFromHere);
  // Storing the old value again, or one of its members, does not count as discarding it.
  if (read && !ownersOf(value).includes(read)) interpreter.host.released(state, read, site);
}

/** An assignment to a location that other entry points read. */
export function onSharedStore(
  interpreter: Interpreter,
  state: State,
  before: Value | undefined,
  value: Value,
  site: Site,
  target?: SharedTarget,
): void {
  interpreter.events.storedShared(state, value, site, target);
  if (before && before !== value) interpreter.host.released(state, before, site);
  // A count such as `failures++` neither surfaces an error nor is a reaction to it.
  if (value.flags & Flag.Counter) return;
  const taint = errorsIn(interpreter, state, [value]);
  surface(state, taint, site);
  interpreter.events.step(state, taint, 'stores', site);

  // Storing a client's value or a timestamp is not a reaction to an error. The former is tracked separately,
  // and the latter does not report the failure.
  if (value.flags & Flag.Volatile || shapeOf(value)?.is === 'client') return;
  if (isRemovalOnSuccess(interpreter, state, value, site)) return;
  // A real program stores a promise before it settles, so the promise's outcome is no part of the effect.
  noteEffect(interpreter, state, 'store', site, value.kind === 'promise' ? [] : [value]);
}

export function writeVariable(
  interpreter: Interpreter,
  state: State,
  frame: Frame,
  variable: Variable,
  value: Value,
  site: Site,
): void {
  const scope = frame.scopes[variable.depth];
  if (!scope) return;
  const address = cellOf(interpreter, scope, variable);
  releaseUnknownProducer(interpreter, state, address, '', value, site);
  const isOuterVariable = scope !== frame.site;
  if (isOuterVariable && (variable.depth === 0 || state.shared.has(address))) {
    noteSharedAssignment(interpreter, state, address, '', value, site);
    onSharedStore(interpreter, state, state.get(address)?.items[0], value, site, { name: variable.name });
  }
  state.set(address, cell(value));
  // Update the shared heap too, because a handler that was registered earlier can run after this assignment.
  if (!isOuterVariable && variable.writeCount > 1 && state.shared.has(address)) {
    publish(interpreter, state, [address]);
  }
}
