/* Walks over the values that other values hold. */
import type { HeapObject } from './heap.js';
import type { Heap, State } from './state.js';
import { Flag, shapeOf, type Closure, type Value, type Values } from './values.js';

/** The address of each cell that a closure captures. */
export function capturedCells(values: Values, { fn, scopes }: Closure): Value[] {
  const cells: Value[] = [];
  for (const variable of fn.captures) {
    const scope = scopes[variable.depth];
    if (scope) cells.push(values.ref(scope.child(variable, scope.at)));
  }
  return cells;
}

function addContents(object: HeapObject | undefined, found: Set<Value>): void {
  if (!object) return;
  for (const value of object.fields.values()) if (value.kind !== 'constant') found.add(value);
  for (const value of object.items) if (value.kind !== 'constant') found.add(value);
  if (object.prototype) found.add(object.prototype);
}

/**
 * How far a walk goes. `local` stays in the path's own heap. `data` also enters shared objects, but no closures. `all` enters closures too,
 * except for the shared variables that they capture.
 */
export type Extent = 'local' | 'data' | 'all';

/** The values that are reachable from `roots`, these included. */
export function reachable(values: Values, state: State, roots: Iterable<Value>, extent: Extent): Set<Value> {
  const found = new Set(roots);
  // A set's iterator also visits what is added meanwhile.
  for (const value of found) {
    if (value.kind === 'promise') found.add(value.value);
    else if (value.kind === 'bound')
      for (const part of [value.target, value.receiver, ...value.args]) found.add(part);
    else if (value.kind === 'token') found.add(value.source ?? value);
    else if (value.kind !== 'constant') {
      addContents(state.heap.get(value), found);
      if (extent !== 'local') addContents(state.shared.get(value), found);
      if (value.kind === 'term' && value.shape?.is === 'member' && value.args[0]) found.add(value.args[0]);
      if (value.kind === 'closure' && extent !== 'data')
        for (const address of capturedCells(values, value)) if (state.heap.has(address)) found.add(address);
    }
  }
  return found;
}

/** The errors that some of the values are, depend on or replace. */
export function taintOf(state: State, found: ReadonlySet<Value>): number {
  let taint = 0;
  for (const value of found) taint |= value.taint;
  for (const { bit, carrier } of state.errors) if (carrier && found.has(carrier)) taint |= bit;
  return taint;
}

/** Whether losing a value's identity in a join would lose what the analysis tracks. */
export function isTracked(value: Value): boolean {
  if (value.kind !== 'term') return value.kind !== 'constant' && value.kind !== 'object';
  const kind = shapeOf(value)?.is;
  return value.taint !== 0 || kind === 'client' || kind === 'member';
}

/** The addresses of this path's heap that other entry points can reach. */
export const sharedAddresses = (state: State): Value[] =>
  [...state.heap]
    .filter(([address, { kind }]) => kind === 'patch' || state.shared.has(address))
    .map(([address]) => address);

/** Removes the objects that neither `roots` nor the callers, whose heap was `inherited`, can reach. */
export function collectGarbage(values: Values, state: State, roots: readonly Value[], inherited: Heap): void {
  const kept = [...roots];
  for (const [address, { kind }] of state.heap)
    if (inherited.has(address) || kind === 'patch' || state.shared.has(address)) kept.push(address);
  if (kept.length - roots.length < state.heap.size) {
    const live = reachable(values, state, kept, 'local');
    const heap = new Map<Value, HeapObject>();
    for (const [address, object] of state.heap) if (live.has(address)) heap.set(address, object);
    if (heap.size < state.heap.size) state.replaceHeap(heap);
  }
  state.liveSize = state.heap.size;
}

const DIGEST_DEPTH = 6;

/** A value with the contents of its objects spelled out, so that equal data gives the same value wherever it was allocated. */
export function digest(values: Values, state: State, value: Value, depth = DIGEST_DEPTH): Value {
  if (value.kind === 'promise') return digest(values, state, value.value, depth);
  const object = value.kind === 'object' && depth > 0 ? state.get(value) : undefined;
  if (!object || object.prototype) return value;
  // The elements of an open collection are those of no other.
  const parts: Value[] = object.isOpen && object.kind !== 'record' ? [value] : [];
  for (const part of [...object.fields.values(), ...object.items])
    parts.push(digest(values, state, part, depth - 1));
  return values.term(`{${[...object.fields.keys()].join()}}`, parts, { flags: Flag.Local });
}
