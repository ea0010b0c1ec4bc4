/* Reads the settings that a producer or a consumer is made with. */
import type { HeapObject } from '../domain/heap.ts';
import { isJoinedWithout } from '../domain/joined-fields.ts';
import type { State } from '../domain/state.ts';
import { isNullish, constantTextOf, type Value } from '../domain/values.ts';
import { noteLongImport } from '../engine/imports.ts';
import type { Interpreter } from '../engine/interpreter.ts';
import { spreadsOf } from '../engine/objects/object-literals.ts';
import { overrideOf } from '../engine/objects/overrides.ts';
import type { Location } from '../ir/instructions.ts';

export interface Given {
  readonly value: Value;
  readonly written: Location | undefined;
}

/** `unknown` if the analysis cannot see whether the setting is given. */
export type Setting = Given | 'absent' | 'unknown';

/** The name under which the engine stores a field with an unknown key, as in `{ [name]: value }`. */
const COMPUTED_KEY = /^\[\d/;

const isEmpty = (value: Value): boolean => isNullish(value) || constantTextOf(value) === '';

/** Whether a spread, kept in a field such as `[...1]`, follows a field: `{ acks: 1, ...options }`. */
function isBeforeSpread({ fields }: HeapObject, name: string): boolean {
  const names = [...fields.keys()];
  return names.slice(names.indexOf(name) + 1).some((other) => other.startsWith('[...'));
}

/**
 * Whether an object may have a field that its literal lacks: from its class, under a computed key, or from
 * other code.
 */
function mayHaveField(
  interpreter: Interpreter,
  { shared }: State,
  address: Value,
  object: HeapObject,
  name: string,
): boolean {
  if (object.prototype || [...object.fields.keys()].some((key) => COMPUTED_KEY.test(key))) return true;
  // Any assignment to that property may reach a shared object. Unknown code may have filled an empty one.
  return shared.has(address)
    ? interpreter.project.propertyWriters(name).length > 0
    : object.isOpen && object.fields.size === 0;
}

/** The setting under a path of keys, such as `['retry', 'retries']`. */
export function settingIn(
  interpreter: Interpreter,
  state: State,
  settings: Value,
  [name, ...rest]: readonly string[],
): Setting {
  const address = interpreter.force(state, settings);
  noteLongImport(interpreter, address);
  if (isNullish(address)) return 'absent';
  const object = state.get(address);
  if (object?.kind !== 'record' || name === undefined) return 'unknown';

  const field = state.heap.get(address)?.fields.get(name) ?? object.fields.get(name);
  if (!field || isBeforeSpread(object, name)) {
    // The last spread that may have the setting counts. To override a written field, it must be known to.
    const spread = spreadsOf(object)
      .filter(
        (source) => !isJoinedWithout(source, name) || interpreter.project.propertyWriters(name).length > 0,
      )
      .map((source) => settingIn(interpreter, state, source, [name, ...rest]))
      .findLast((found) => found !== 'absent' && !(field && found === 'unknown'));
    if (spread) return spread;
  }
  if (!field) return mayHaveField(interpreter, state, address, object, name) ? 'unknown' : 'absent';

  const value = interpreter.force(state, field);
  noteLongImport(interpreter, value);
  if (rest.length > 0) return settingIn(interpreter, state, value, rest);

  // A producer with `{ transactionalId: 'a', ...options }` has an id, but it is not known which.
  const override = value.kind === 'constant' ? overrideOf(interpreter, state, address, name) : undefined;
  if (isEmpty(value)) return override ? 'unknown' : 'absent';
  return { value: override ?? value, written: object.written?.get(name) };
}

/** The setting that counts: that of the first object that has it. */
export function firstSetting(
  interpreter: Interpreter,
  state: State,
  objects: readonly Value[],
  path: readonly string[],
): Setting {
  for (const settings of objects) {
    const found = settingIn(interpreter, state, settings, path);
    if (found !== 'absent') return found;
  }
  return 'absent';
}
