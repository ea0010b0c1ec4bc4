/* Property keys, and reading a property whose key is not a constant. */
import { MAX_ROWS } from '../../coverage-limits.ts';
import { heapObject, type HeapObject } from '../../domain/heap.ts';
import type { Outcome, State } from '../../domain/state.ts';
import { Flag, shapeOf, type Value } from '../../domain/values.ts';
import { allocate, elementsOf } from '../collections/collections.ts';
import { invalidate } from '../errors/error-flow.ts';
import type { Interpreter, Position } from '../interpreter.ts';
import { isTableCode, resolveTable } from '../tables/tables.ts';
import { forkOver } from './variables.ts';

/**
 * The name under which a key is stored. An unknown key is named by its id in brackets, such as `[17]`, so
 * that the same key finds the same value.
 */
export function nameOf(key: Value): string {
  if (key.kind === 'constant') return String(key.value);
  if (key.flags & Flag.Oversized) return `[${key.id} oversized]`;
  const shape = shapeOf(key);
  return shape?.is === 'library' && shape.name.startsWith('Symbol.') ? shape.name : `[${key.id}]`;
}

export const isComputed = (name: string): boolean => name.startsWith('[');

/** Whether a key comes from a table that is too large to evaluate. */
export const isOversizedKey = (name: string): boolean => name.endsWith(' oversized]');

/** The hidden field that holds the setter of a property. The property's own name is left to its getter. */
export const setterField = (name: string): string => `[set ${name}]`;

/** The hidden field that holds a getter which `Object.defineProperty` has added. */
export const getterField = (name: string): string => `[get ${name}]`;

/** The field in which a literal or a class keeps a member. */
export const fieldFor = (key: Value, value: Value): string =>
  value.kind === 'closure' && value.fn.kind === 'setter' ? setterField(nameOf(key)) : nameOf(key);

export const hasConstantKeys = (object: HeapObject): boolean =>
  !object.isOpen && ![...object.fields.keys()].some(isComputed);

/**
 * The list of the keys of a table. Those of other objects stay unknown, so that loops over them are not
 * unrolled.
 */
export function keysOf(
  interpreter: Interpreter,
  state: State,
  source: Value,
  position: Position,
): Value | undefined {
  const address = resolveTable(interpreter, state, source, position);
  const table = address.kind === 'object' ? (state.heap.get(address) ?? state.get(address)) : undefined;
  if ((table?.kind !== 'record' && table?.kind !== 'map') || table.prototype || !hasConstantKeys(table)) {
    return undefined;
  }

  // `delete` is modelled as storing `undefined`.
  const mayHaveDeletedKey = [...table.fields.values()].includes(interpreter.values.undefined);
  if (mayHaveDeletedKey || !isTableCode(interpreter, state, position)) return undefined;

  const items = [...table.fields.keys()].map(
    (name) => table.keys?.get(name) ?? interpreter.values.constant(name),
  );
  return allocate(interpreter, state, position.site, heapObject('list', { items }));
}

/** A look-up with an unknown key forks for each entry only if the table has at most this many. */
const MAX_DISPATCH = 8;

/**
 * Reads `object[key]` with an unknown key. For a small table of objects or functions, the path forks for each
 * entry. Otherwise the result is a symbolic value.
 */
export function loadComputed(
  interpreter: Interpreter,
  state: State,
  address: Value,
  object: HeapObject,
  key: Value,
): Value | Outcome[] {
  const choices = object.kind === 'list' ? object.items : [...object.fields.values()];
  // The path does not fork for constants, for many entries, or for a key such as `error.code`.
  const isSymbolic =
    choices.every(({ kind }) => kind === 'constant') || choices.length > MAX_DISPATCH || key.taint !== 0;
  if (isSymbolic || object.isOpen) {
    return interpreter.values.term('index', [address, key], {
      flags: object.items.length > MAX_ROWS ? Flag.Oversized : 0,
      shape: object.shape?.is === 'list' ? object.shape.item() : undefined,
    });
  }

  // With a counter as the key, as in `records[i]`, each iteration reads a different element.
  const indexed = choices.map((choice) =>
    choice.kind === 'term' && choice.taint === 0 && !choice.shape
      ? interpreter.values.term('index', [choice, key])
      : choice,
  );
  if (key.flags & Flag.Counter) {
    for (const element of elementsOf(interpreter, state, address).freshTerms) invalidate(state, element);
  }
  return forkOver(state, indexed, () => undefined);
}
