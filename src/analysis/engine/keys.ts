/* Property keys, and reading a property whose key is not a constant. */
import type { HeapObject } from '../domain/heap.js';
import { returning, type Outcome, type State } from '../domain/state.js';
import { Flag, isErrorPath, shapeOf, type Term, type Value } from '../domain/values.js';
import { elementsOf } from './collections.js';
import { assume } from './conditions.js';
import { age } from './error-flow.js';
import type { Machine, Position } from './machine.js';
import { equals } from './operators.js';
import { asErrorClass } from './results.js';
import { forkOver } from './variables.js';

/** The name under which a key is stored. An unknown key has a name of its own, so that the same key finds the same value. */
export function nameOf(key: Value): string {
  if (key.kind === 'constant') return String(key.value);
  const shape = shapeOf(key);
  return shape?.is === 'library' && shape.name.startsWith('Symbol.') ? shape.name : `[${key.id}]`;
}

export const isComputed = (name: string): boolean => name.startsWith('[');

/** The hidden field that holds the setter of a property. The property's own name is left to its getter. */
export const setterField = (name: string): string => `[set ${name}]`;

/** The field in which a literal or a class keeps a member. */
export const fieldFor = (key: Value, value: Value): string =>
  value.kind === 'closure' && value.fn.kind === 'setter' ? setterField(nameOf(key)) : nameOf(key);

/**
 * Reads `table[error.code]`. The path forks for each entry, with the errors that match its key, and once more for the errors
 * that match none.
 */
export function lookUpByError(
  m: Machine,
  state: State,
  object: HeapObject,
  key: Term,
  { site }: Position,
): Outcome[] {
  const outcomes: Outcome[] = [];
  let rest: State | undefined = state;
  for (const [name, value] of object.fields) {
    if (!rest) break;
    const test = equals(m, key, m.values.constant(/^-?\d+$/.test(name) ? Number(name) : name));
    if (test.kind === 'term') m.events.tested(rest, test, site, false);
    const [yes, no] = assume(m, rest, test, site.child(value, site.at));
    if (yes) outcomes.push(returning(yes, asErrorClass(m, value)));
    rest = no;
  }
  return rest ? [...outcomes, returning(rest, m.values.undefined)] : outcomes;
}

export const hasConstantKeys = (object: HeapObject): boolean =>
  !object.isOpen && ![...object.fields.keys()].some(isComputed);

/** A look-up with an unknown key forks for each entry only if the table has at most this many. */
const MAX_DISPATCH = 8;

/**
 * Reads `object[key]` with an unknown key. For a small table of objects or functions, the path forks for each entry. Otherwise
 * the result is a symbolic value.
 */
export function loadComputed(
  m: Machine,
  state: State,
  address: Value,
  object: HeapObject,
  key: Value,
  position: Position,
): Value | Outcome[] {
  if (isErrorPath(key) && object.kind === 'record' && hasConstantKeys(object))
    return lookUpByError(m, state, object, key, position);
  const choices = object.kind === 'list' ? object.items : [...object.fields.values()];
  const isData =
    choices.every(({ kind }) => kind === 'constant') || choices.length > MAX_DISPATCH || key.taint !== 0;
  if (isData || object.isOpen)
    return m.values.term('index', [address, key], {
      shape: object.shape?.is === 'list' ? object.shape.item() : undefined,
    });
  // With a counter as the key, as in `records[i]`, each iteration reads a different element.
  const indexed = choices.map((choice) =>
    choice.kind === 'term' && choice.taint === 0 && !choice.shape
      ? m.values.term('index', [choice, key])
      : choice,
  );
  if (key.flags & Flag.Counter)
    for (const element of elementsOf(m, state, address).roots) age(state, element);
  return forkOver(state, indexed, () => undefined);
}
