/*
 * State that outlives an entry point. Module top levels and constructors leave it in the shared heap. A location that other functions
 * assign starts unknown if it holds a primitive; if it starts empty, those functions are run to learn what it can hold.
 */
import { opened, type HeapObject } from '../domain/heap.js';
import { capturedCells, isTracked, reachable } from '../domain/reachability.js';
import type { State } from '../domain/state.js';
import { Flag, isNullish, type Shape, type Value } from '../domain/values.js';
import type { IrFunction, Writer } from '../ir/instructions.js';
import { oncePer } from '../cache/memoize.js';
import type { Machine } from './machine.js';

/** Moves the objects that a path has allocated into the shared heap. Other code may add to an empty collection. */
export function publish(m: Machine, state: State, roots: Iterable<Value>): void {
  for (const address of reachable(m.values, state, roots, 'local')) {
    const object = state.heap.get(address);
    if (!object || object.kind === 'patch' || m.shared.has(address)) continue;
    const isEmptyCollection =
      object.kind !== 'deferred' && !object.prototype && object.items.length + object.fields.size === 0;
    m.shared.set(address, isEmptyCollection ? opened(object) : object);
  }
}

/** A variable or a field in the shared heap. */
export interface SharedLocation {
  readonly address: Value;
  /** Undefined for a variable. */
  readonly field: string | undefined;
  readonly initial: Value | undefined;
  readonly writers: readonly Writer[];
  readonly shape: Shape | undefined;
  /** Makes a function of the location's scope callable. */
  readonly closureOf: (fn: IrFunction) => Value | undefined;
}

const MAX_WRITERS = 3;
const MAX_CANDIDATES = 2;

const contentOf = (object: HeapObject | undefined, field: string | undefined): Value | undefined =>
  field === undefined ? object?.items[0] : object?.fields.get(field);

const isInformative = (m: Machine, state: State, value: Value): boolean =>
  value.taint === 0 &&
  [...reachable(m.values, state, [value], 'data')].some((part) => part.kind !== 'promise' && isTracked(part));

function assignedValues(m: Machine, { address, field, writers, closureOf }: SharedLocation): Value[] {
  const found = new Set<Value>();
  const functions = new Set(
    writers.flatMap(({ fn, isPrimitive }) => (isPrimitive ? [] : (closureOf(fn) ?? []))),
  );
  for (const writer of [...functions].slice(0, MAX_WRITERS)) {
    if (found.size > 0) break;
    for (const { state } of m.probe(writer, field === undefined ? undefined : address)) {
      const value = contentOf(state.heap.get(address), field);
      if (!value || state.errors.length > 0 || !isInformative(m, state, value)) continue;
      publish(m, state, [value]);
      found.add(value);
    }
  }
  return [...found].slice(0, MAX_CANDIDATES);
}

const candidates = oncePer<Machine, [], Map<Value, readonly Value[]>>(() => new Map());

/** The values that a shared location can hold when an entry point starts. */
export function initialValues(m: Machine, location: SharedLocation): readonly Value[] {
  const { address, field, initial = m.values.undefined, writers, shape } = location;
  if (writers.length === 0 && location.initial && !(isNullish(initial) && shape)) return [initial];
  // A function that others replace is a default for a hook.
  const isHook = initial.kind === 'closure' && !m.project.isRelevant(initial.fn);
  if (
    !isHook &&
    initial.kind !== 'constant' &&
    (initial.kind !== 'object' || m.shared.get(initial)?.kind !== 'list')
  )
    return [initial];
  const unknown = m.values.term(`shared ${field ?? ''}`, [address], { flags: Flag.Shared });
  if (!isNullish(initial)) return [m.values.typed(unknown, shape)];
  const known = candidates(m);
  let values = known.get(unknown);
  if (!values) {
    // While the writers run, they find the location as it is at first.
    known.set(unknown, [initial]);
    const assigned = assignedValues(m, location);
    known.set(
      unknown,
      (values = assigned.length > 0 ? [...assigned, initial] : [m.values.typed(unknown, shape)]),
    );
  }
  return values;
}

/** Forgets the flags that a closure may assign and the empty lists that it may fill, once unknown code can call it. */
export function forgetAssignedFlags(m: Machine, state: State, closure: Value): void {
  if (closure.kind !== 'closure') return;
  const cells = capturedCells(m.values, closure);
  for (const [index, { writers }] of [...closure.fn.captures].entries()) {
    const address = cells[index];
    const object = address && state.heap.get(address);
    const list = object?.items[0] && state.heap.get(object.items[0]);
    if (object?.items[0] && list?.kind === 'list' && list.items.length === 0)
      state.set(object.items[0], opened(list));
    if (
      !address ||
      !object ||
      !writers.some(({ fn }) => fn.at.start >= closure.fn.at.start && fn.at.end <= closure.fn.at.end)
    )
      continue;
    const [value] = object.items;
    if (value?.kind === 'constant')
      state.set(address, { ...object, items: [m.values.term('shared', [address], { flags: Flag.Shared })] });
  }
}
