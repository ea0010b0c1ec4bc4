/*
 * Queues, buffers and variables that another entry point fills. That code can run at any `await`, so such a
 * location is unknown from the moment that it is declared or emptied:
 *
 *   let waiting = [];
 *   app.post('/clicks', (request) => waiting.push(request.body));
 *   while (true) { const batch = waiting; waiting = []; await publish(batch); }
 *
 * Records that are taken from it after an error are new ones, so sending them is no resend. The exception is
 * a handler that has put the old records back.
 */
import { reachableFrom } from '../../../support/work-list.ts';
import { newStatus, type ErrorOrigin } from '../../domain/errors.ts';
import { isEmptyCollection, opened, type HeapObject } from '../../domain/heap.ts';
import { structuralValueOf, reachable } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import {
  Flag,
  hasFlag,
  nameIn,
  partsOf,
  shapeOf,
  untyped,
  type Constant,
  type Value,
} from '../../domain/values.ts';
import type { IrFunction, IrModule, Location, Variable } from '../../ir/instructions.ts';
import { changesIn, outermostCallersOf, type VariableChange } from '../../ir/changes.ts';
import { isModelCode } from '../../project/project.ts';
import { invalidate, errorsWhere, isInHandler, mark } from '../errors/error-flow.ts';
import type { Interpreter, Position } from '../interpreter.ts';
import { forgotten } from '../shared-state.ts';
import { runState } from '../run-state.ts';

/** The collections and values that some path has taken from, and their copies. */
const sources = runState(() => new Set<Value>());
const copies = runState(() => new Map<Value, Set<Value>>());

export const isTakenFrom = (interpreter: Interpreter, collection: Value): boolean =>
  sources(interpreter).has(collection);

/**
 * Records that `copy` has the elements of `source`, as the result of `slice()` or `values()` does. Returns
 * `copy`.
 */
export function asCopyOf(interpreter: Interpreter, source: Value, copy: Value): Value {
  copies(interpreter).getOrInsert(source, new Set()).add(copy);
  return copy;
}

/** The unknown values in an object or a closure, such as `messages` in `{ messages, resolve }`. */
function unknownsIn(value: Value): Value[] {
  if (value.kind !== 'term') return [];
  return value.op === 'data' || value.op === 'function' ? value.args.flatMap(unknownsIn) : [value];
}

/** Records that the path takes from a collection or a variable. `items` are the values that it may take. */
export function noteRemoval(
  interpreter: Interpreter,
  state: State,
  source: Value,
  items: readonly Value[] = [],
): void {
  const withCopies = reachableFrom([source], (original) => copies(interpreter).get(original) ?? []);
  for (const value of withCopies) sources(interpreter).add(value).add(untyped(value));
  interpreter.events.removed(state, source);
  if (state.errors.length === 0) return; // the rest matters only for a resend after an error
  // A queued closure may hold its records through another one, as in `() => task().then(resolve)`.
  const closures = [...reachable(interpreter.values, state, items, 'local')].filter(
    ({ kind }) => kind === 'closure',
  );
  const taken = [...items, ...closures];
  for (const part of [
    ...withCopies,
    ...taken.flatMap((item) => unknownsIn(structuralValueOf(interpreter.values, state, item))),
  ]) {
    invalidate(state, interpreter.values.term('removed', [part]));
  }
}

/** The failed records are back in their buffer, so that the next removal gives them again. */
export const PUT_BACK = newStatus();

/** Where handlers put records back, as in `buffer.unshift(...batch)`. That is no recovery. */
export const refillsOf = runState(() => new Set<Site>());

/** Whether a handler adds records to a buffer. A constant, such as `{ kind: 'reconnect' }`, is no record. */
export const isRefill = (
  interpreter: Interpreter,
  state: State,
  buffer: Value,
  value: Value,
  site: Site,
): boolean =>
  sources(interpreter).has(buffer) &&
  isInHandler(state, site) &&
  unknownsIn(structuralValueOf(interpreter.values, state, value)).length > 0;

/** Notices `buffer.unshift(...batch)` and `buffer = [...batch, ...buffer]` in a handler. */
export function notePutBack(
  interpreter: Interpreter,
  state: State,
  buffer: Value | undefined,
  value: Value,
  site: Site,
): void {
  if (!buffer || !sources(interpreter).has(buffer) || !isInHandler(state, site)) return;
  if (isRefill(interpreter, state, buffer, value, site)) refillsOf(interpreter).add(site);

  const restored = partsOf(structuralValueOf(interpreter.values, state, value)).filter((part) =>
    sources(interpreter).has(part),
  );
  const hasRestoredRecords = ({ payloads }: ErrorOrigin): boolean =>
    payloads.some((payload) => restored.some((source) => partsOf(payload).includes(source)));
  mark(
    state,
    errorsWhere(state, ({ origins }) => origins.some(hasRestoredRecords)),
    PUT_BACK,
  );
}

/** A captured variable or a field that is about to get a value. */
interface Target {
  readonly address: Value;
  readonly key: Variable | string;
  /** It gets its first value: in a declaration, a literal or a constructor. */
  readonly isNew: boolean;
}

/**
 * The entry points that can make a change while `fn` waits. Each is nested in the function that declares the
 * variable (for a field, in the top level). A constructor does not count, nor `fn`'s only entry point.
 */
function otherEntryPoints(
  module: IrModule,
  change: VariableChange,
  fn: IrFunction,
  { key }: Target,
): IrFunction[] {
  const waiting = outermostCallersOf(fn, module);
  const depth = typeof key === 'string' ? 0 : key.depth;
  return outermostCallersOf(change.fn, module).filter(
    (caller) =>
      caller.depth > depth && caller.kind !== 'constructor' && waiting.some((other) => other !== caller),
  );
}

/** The assignments that paths without a failure have made. */
const successPathResets = runState(() => new Set<Location>());

/** Whether any path so far has made an assignment without a failure. Records it if this path does. */
function isResetOnSuccess(interpreter: Interpreter, state: State, { at }: Site): boolean {
  if (state.isOnSuccessPath) successPathResets(interpreter).add(at);
  return successPathResets(interpreter).has(at);
}

/**
 * Whether a store only takes the next work from a buffer, as it does without a failure. It is then no
 * reaction to one.
 */
export function isRemovalOnSuccess(
  interpreter: Interpreter,
  state: State,
  value: Value,
  site: Site,
): boolean {
  if (buffers(interpreter).has(value) || nameIn(value, 'shared') !== undefined) {
    return isResetOnSuccess(interpreter, state, site);
  }
  // `jobs.delete(key)` stores `undefined`.
  return (
    value === interpreter.values.undefined &&
    isResetOnSuccess(interpreter, state, site) &&
    !isInHandler(state, site)
  );
}

/** Whether a test only asks if other code has added more work, as `if (buffer.length === 0) return` does. */
export function isTestOfBuffer(interpreter: Interpreter, state: State, test: Value): boolean {
  const isBuffer = (part: Value): boolean => {
    const isSharedSource = sources(interpreter).has(part) && state.shared.has(part);
    const object = buffers(interpreter).has(part) || isSharedSource ? state.get(part) : undefined;
    return object !== undefined && isEmptyCollection(object);
  };
  return !hasFlag(test, Flag.Counter) && partsOf(test).some(isBuffer);
}

/** The value to store for a reset such as `next = undefined`, if another entry point assigns the location. */
function valueAfterReset(
  interpreter: Interpreter,
  state: State,
  target: Target,
  value: Constant,
  { site }: Position,
): Value {
  const { address, key, isNew } = target;
  const unknown = forgotten(interpreter, value, address, typeof key === 'string' ? key : '');
  if (isNew) return unknown; // `let next;` may be assigned at any later `await`
  // What only a failure writes, such as `isHealthy = false`, may start a recovery, and stays known.
  if (!isResetOnSuccess(interpreter, state, site)) return value;
  state.facts = state.facts.filter(({ term }) => !partsOf(term).includes(unknown));
  noteRemoval(interpreter, state, unknown);
  return unknown;
}

/** What an entry point reads from a location that other functions assign. */
const sharedValueOf = (interpreter: Interpreter, { address, key }: Target): Value =>
  forgotten(interpreter, undefined, address, typeof key === 'string' ? key : '');

function currentValueOf(state: State, { address, key }: Target): Value | undefined {
  return typeof key === 'string'
    ? (state.heap.get(address)?.fields.get(key) ?? state.get(address)?.fields.get(key))
    : state.get(address)?.items[0];
}

/** The collections that were made unknown here. An assignment in a loop allocates the same one again. */
const buffers = runState(() => new Set<Value>());

/** Whether a location may be in use by several entry points, and not by one call alone. */
function mayBeShared(
  interpreter: Interpreter,
  state: State,
  target: Target,
  isCollection: boolean,
  { site, isInLoop, frame }: Position,
): boolean {
  if (target.isNew) {
    // A new location is shared only if start-up code creates it. Otherwise it belongs to one call.
    const isInOutermostConstructor = frame?.closure.fn.kind === 'constructor' && !frame.parent;
    const isStartUp = interpreter.entry?.kind === 'module' || (isCollection && isInOutermostConstructor);
    if (!isStartUp || isInLoop || state.hasTransactionOrError) return false;
    return site.at.file === interpreter.project.linted.file;
  }

  // An existing location is shared if it is in the shared heap, or if other code may have set its value.
  const before = currentValueOf(state, target) ?? interpreter.values.undefined;
  return (
    state.shared.has(target.address) ||
    hasFlag(before, Flag.Shared) ||
    buffers(interpreter).has(before) ||
    state.get(before)?.isOpen === true
  );
}

/** Notices a handler that stores records in a buffer, as in `waiting = [...batch, ...waiting]`. */
function noteStoreAfterError(
  interpreter: Interpreter,
  state: State,
  target: Target,
  value: Value,
  site: Site,
): void {
  notePutBack(interpreter, state, currentValueOf(state, target), value, site);
  if (
    !hasFlag(value, Flag.Counter) &&
    isRefill(interpreter, state, sharedValueOf(interpreter, target), value, site)
  ) {
    refillsOf(interpreter).add(site);
  }
}

/** Whether a value is one that a buffer starts with: a list, an empty collection or a falsy constant. */
function mayStartBuffer(value: Value, object: HeapObject | undefined): boolean {
  if (!object) return value.kind === 'constant' && !value.value;
  // A list of producers is a pool, and no queue of work.
  const isPool = object.items.some((item) => shapeOf(item)?.is === 'client');
  return (object.kind === 'list' && !isPool) || isEmptyCollection(object);
}

/**
 * Whether another entry point assigns new work to a location while `fn` waits. Code that manages a producer
 * does not count, because it assigns flags such as `isConnected`.
 */
function isAssignedElsewhere(
  { project }: Interpreter,
  module: IrModule,
  fn: IrFunction,
  target: Target,
): boolean {
  return (changesIn(module).get(target.key) ?? []).some(
    (change) =>
      change.kind === 'assigns' &&
      !project.mayManageProducer(change.fn) &&
      otherEntryPoints(module, change, fn, target).some((caller) => !project.mayManageProducer(caller)),
  );
}

/** Whether a collection is a queue that another entry point fills while `fn` waits. */
function isFilledElsewhere(
  collection: HeapObject,
  module: IrModule,
  fn: IrFunction,
  target: Target,
): boolean {
  const changes = changesIn(module).get(target.key) ?? [];
  const isFilled = changes.some(
    (change) => change.kind !== 'removes' && otherEntryPoints(module, change, fn, target).length > 0,
  );
  // A list with elements is a queue only if something takes from it. Otherwise it may be a table of errors.
  return isFilled && (isEmptyCollection(collection) || changes.some(({ kind }) => kind === 'removes'));
}

/** Makes the contents of a collection unknown. Assigning an empty one removes what the location had. */
function openBuffer(
  interpreter: Interpreter,
  state: State,
  target: Target,
  address: Value,
  collection: HeapObject,
): void {
  state.set(address, opened(collection));
  buffers(interpreter).add(address);
  if (target.isNew || !isEmptyCollection(collection)) return;
  for (const source of [
    address,
    sharedValueOf(interpreter, target),
    currentValueOf(state, target) ?? address,
  ]) {
    noteRemoval(interpreter, state, source);
  }
}

/** The value to store. An empty value becomes unknown if another entry point may fill its location. */
export function valueToStore(
  interpreter: Interpreter,
  state: State,
  target: Target,
  value: Value,
  position: Position,
): Value {
  const object = value.kind === 'object' ? state.heap.get(value) : undefined;
  if (!target.isNew && state.errors.length > 0) {
    const isKnownEmpty = object !== undefined && !object.isOpen && isEmptyCollection(object);
    if (!isKnownEmpty) noteStoreAfterError(interpreter, state, target, value, position.site);
  }

  const fn = position.frame?.closure.fn;
  // Only the user's functions have buffers, and a run that only computes values keeps them as written.
  if (!mayStartBuffer(value, object) || !fn || interpreter.isValuesOnly || isModelCode(fn.at)) return value;
  if (!mayBeShared(interpreter, state, target, object !== undefined, position)) return value;
  const module = interpreter.project.moduleOf(fn.at.file);
  if (!module) return value;

  if (value.kind === 'constant') {
    return isAssignedElsewhere(interpreter, module, fn, target)
      ? valueAfterReset(interpreter, state, target, value, position)
      : value;
  }
  if (object && isFilledElsewhere(object, module, fn, target)) {
    openBuffer(interpreter, state, target, value, object);
  }
  return value;
}
