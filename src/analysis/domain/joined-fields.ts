/*
 * Remembers which fields a joined value can have, if it stands only for literals. So a setting is still known
 * to be absent after `...(isSlow ? { timeout } : {})`, however many such spreads there are.
 */
import type { State } from './state.ts';
import type { Value } from './values.ts';

/** Undefined for a value that also stands for something other than a literal. */
const fieldsOfJoins = new WeakMap<Value, readonly string[] | undefined>();

function fieldsOf(state: State, value: Value): readonly string[] | undefined {
  // The left side of `isSlow && { timeout }` is the result only if it is falsy.
  if (value.kind === 'constant' || state.facts.some(({ term, holds }) => term === value && !holds)) return [];
  if (value.kind === 'term') return fieldsOfJoins.get(value);
  const object = state.get(value);
  if (object?.kind !== 'record' || object.isOpen || object.prototype) return undefined;
  const names = [...object.fields.keys()];
  return names.some((name) => name.startsWith('[')) ? undefined : names; // a computed key may be any
}

/** Records that `joined` stands for a value of a state too. */
export function noteJoined(joined: Value, state: State, value: Value): void {
  const before = fieldsOfJoins.has(joined) ? fieldsOfJoins.get(joined) : [];
  const added = before && fieldsOf(state, value);
  fieldsOfJoins.set(joined, added && [...new Set([...before, ...added])]);
}

export const isJoinedWithout = (value: Value, field: string): boolean =>
  fieldsOfJoins.get(value)?.includes(field) === false;
