/*
 * A function that is not executed, such as a generator or a callback of unknown code, may still change what
 * it can reach. What the path knows of those variables, fields and collections is forgotten. Clients, errors
 * and functions stay, since they are tracked separately.
 */
import { oncePer } from '../../../support/memoize.ts';
import {
  contentsOf,
  isEmptyCollection,
  opened,
  withField,
  withOverrides,
  type HeapObject,
} from '../../domain/heap.ts';
import { capturedCells, isKeptInJoin, reachable } from '../../domain/reachability.ts';
import { objectsInChainOf } from '../../domain/prototypes.ts';
import { encloses } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isCallable, type Closure, type Value } from '../../domain/values.ts';
import type { IrFunction, IrModule } from '../../ir/instructions.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { nodesOf } from '../../project/references.ts';
import { invalidate } from '../errors/error-flow.ts';
import { setterField } from '../objects/keys.ts';
import type { Interpreter } from '../interpreter.ts';
import { overridesBy } from '../objects/overrides.ts';
import { forgotten } from '../shared-state.ts';

/** The methods that change the size of an array, a set or a map. */
const RESIZING = [
  'push',
  'unshift',
  'pop',
  'shift',
  'splice',
  'add',
  'set',
  'delete',
  'clear',
  'getOrInsert',
  'getOrInsertComputed',
];

/** What a function, or one inside of it, assigns. */
interface Writes {
  /** For each variable that it captures, whether it assigns it. */
  readonly variables: readonly boolean[];
  /** For each variable that it captures, whether it assigns a computed key: `config[key] = …`. */
  readonly computedKeys: readonly boolean[];
  readonly fields: readonly string[];
  readonly resizes: boolean;
}

const writesOf = oncePer((fn: IrFunction, module: IrModule | undefined): Writes => {
  const isInside = (writer: { readonly fn: IrFunction }): boolean => encloses(fn.at, writer.fn.at);
  // The variables with a store such as `config[key] = …`. A key that is a number is a register.
  const owners = (module ? nodesOf(fn, module) : []).flatMap(({ code, sources }) => {
    const owner = code.op === 'store' && typeof code.key === 'number' ? sources.get(code.object) : undefined;
    return owner?.code.op === 'read' ? owner.code.variable : [];
  });
  return {
    computedKeys: [...fn.captures].map((variable) => owners.includes(variable)),
    variables: [...fn.captures].map(({ writers }) => writers.some(isInside)),
    fields: [...(module?.propertyWriters ?? [])].flatMap(([name, all]) => (all.some(isInside) ? name : [])),
    resizes: RESIZING.some((name) => fn.names.has(name)),
  };
});

const writesIn = (interpreter: Interpreter, { fn }: Closure): Writes =>
  writesOf(fn, interpreter.project.moduleOf(fn.at.file));

/** The names of the fields, and of other functions' variables, that a function assigns. */
export function writtenNamesOf(interpreter: Interpreter, closure: Closure): string[] {
  const { variables, fields } = writesIn(interpreter, closure);
  const assigned = [...closure.fn.captures].filter((_, index) => variables[index]);
  return [...assigned.map(({ name }) => name), ...fields];
}

export const hasWrites = (interpreter: Interpreter, closure: Closure): boolean =>
  writtenNamesOf(interpreter, closure).length > 0;

/**
 * The functions that a closure may call: those that it has captured or is given, and the methods and setters
 * that it mentions on such objects.
 */
export function calleesOf(
  interpreter: Interpreter,
  state: State,
  closure: Closure,
  given: readonly Value[],
): Closure[] {
  const captured = capturedCells(interpreter.values, closure).flatMap(
    (address) => state.get(address)?.items ?? [],
  );
  const setters = writesIn(interpreter, closure).fields.map(setterField);
  const found = [...captured, ...given];
  for (const owner of [...captured, ...given]) {
    for (const { fields } of objectsInChainOf(state, owner)) {
      for (const [name, value] of fields) {
        if (closure.fn.names.has(name) || setters.includes(name)) found.push(value);
      }
    }
  }
  return found.filter((value) => value.kind === 'closure');
}

/** Whether a value can safely be made unknown: a constant, or an object that holds no tracked value. */
const isData = (interpreter: Interpreter, state: State, value: Value | undefined): boolean =>
  value?.kind === 'constant' ||
  (value?.kind === 'object' &&
    state.get(value)?.kind !== 'deferred' &&
    ![...reachable(interpreter.values, state, [value], 'data')].some(isKeptInJoin));

/** Makes an object's fields unknown if their names pass `test` and they hold only untracked data. */
export function forgetFields(
  interpreter: Interpreter,
  state: State,
  address: Value,
  test: (name: string) => boolean,
): void {
  for (const [name, value] of state.heap.get(address)?.fields ?? []) {
    const object = test(name) && isData(interpreter, state, value) ? state.heap.get(address) : undefined;
    if (object) state.set(address, withField(object, name, forgotten(interpreter, value, address, name)));
  }
}

/**
 * Records that an object may have gained these fields. A literal is only marked as open, because adding a
 * field would make it count as a different record.
 */
function allowFields(interpreter: Interpreter, state: State, address: Value, names: Iterable<string>): void {
  for (const name of names) {
    const object = address.kind === 'object' ? state.heap.get(address) : undefined;
    if (object?.kind !== 'record' || object.isOpen || object.fields.has(name)) continue;
    if (!object.prototype) {
      state.set(address, { ...object, isOpen: true });
    } else if (!state.get(object.prototype)?.fields.has(name)) {
      state.set(
        address,
        withField(object, name, forgotten(interpreter, interpreter.values.undefined, address, name)),
      );
    }
  }
}

/** The functions in an object or array literal, such as `emit` in `work({ emit })`. */
export function callbacksIn(state: State, value: Value, depth = 3): Value[] {
  const object = value.kind === 'object' && depth > 0 ? state.heap.get(value) : undefined;
  if (!object || object.prototype || (object.kind !== 'record' && object.kind !== 'list')) return [];
  return contentsOf(object).flatMap((part) =>
    isCallable(part) ? part : callbacksIn(state, part, depth - 1),
  );
}

/**
 * Makes the contents of a collection unknown. If it was empty and the path has an error, also records that it
 * was filled after that error, so that its contents do not count as the records of the failed attempt.
 */
function fill(interpreter: Interpreter, state: State, address: Value, collection: HeapObject): void {
  if (state.errors.length > 0 && !collection.isOpen && isEmptyCollection(collection)) {
    invalidate(state, interpreter.values.term('filled', [address]));
  }
  state.set(address, opened(collection));
}

/** Records that any field of an object may be overridden, as by `config[key] = value`. */
function allowOverrides(interpreter: Interpreter, state: State, address: Value): void {
  const object = state.heap.get(address);
  if (!object) return;
  const overrides = overridesBy(interpreter, state, object, { key: interpreter.values.term('unknown') });
  state.set(address, withOverrides(object, overrides));
}

/**
 * Forgets the captured variables that a function assigns. The objects in its other captured variables are
 * added to `roots`, since it may change what they hold.
 */
function forgetCaptured(interpreter: Interpreter, state: State, closure: Closure, roots: Value[]): void {
  const { variables, computedKeys } = writesIn(interpreter, closure);
  for (const [index, address] of capturedCells(interpreter.values, closure).entries()) {
    const cell = state.heap.get(address);
    const value = cell?.items[0];
    if (cell && variables[index] && isData(interpreter, state, value)) {
      state.set(address, { ...cell, items: [forgotten(interpreter, value, address)] });
    } else if (value?.kind === 'object') {
      roots.push(value);
      if (computedKeys[index] && state.errors.length === 0) allowOverrides(interpreter, state, value);
      // A captured empty collection may be filled in ways that `writesOf` does not detect, so its contents
      // become unknown.
      const object = state.heap.get(value);
      if (object && !object.isOpen && isEmptyCollection(object)) fill(interpreter, state, value, object);
    }
  }
}

/** Forgets these fields of all that `roots` lead to and, if `resizes` is set, the collections among it. */
function forgetReachable(
  interpreter: Interpreter,
  state: State,
  roots: readonly Value[],
  fields: ReadonlySet<string>,
  resizes: boolean,
): void {
  for (const root of roots) allowFields(interpreter, state, root, fields);
  for (const address of reachable(interpreter.values, state, roots, 'local')) {
    const object = state.heap.get(address);
    if (object?.kind === 'record' || object?.kind === 'patch') {
      forgetFields(interpreter, state, address, (name) => fields.has(name));
    } else if (object?.kind === 'list' || object?.kind === 'map') {
      if (resizes && !object.items.some(isKeptInJoin)) fill(interpreter, state, address, object);
    }
  }
}

/**
 * Forgets what a function may change if it is called without being executed. `given` are its receiver and its
 * arguments, if they are known.
 */
export function forgetWrites(
  interpreter: Interpreter,
  state: State,
  callee: Value,
  given: readonly Value[] = [],
): void {
  if (callee.kind === 'bound') {
    forgetWrites(interpreter, state, callee.target, [callee.receiver, ...callee.args]);
  }
  if (callee.kind !== 'closure') return;

  const closures = [...reachableFrom([callee], (caller) => calleesOf(interpreter, state, caller, given))];
  const roots = [...given];
  const fields = new Set<string>();
  let resizes = false;
  for (const closure of closures) {
    const writes = writesIn(interpreter, closure);
    for (const name of writes.fields) fields.add(name);
    resizes ||= writes.resizes;
    forgetCaptured(interpreter, state, closure, roots);
  }
  if (fields.size > 0 || resizes) forgetReachable(interpreter, state, roots, fields, resizes);
}
