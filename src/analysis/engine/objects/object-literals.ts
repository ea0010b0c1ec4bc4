/* The objects of literals, and the unknown values that are spread into them. */
import { heapObject, type HeapObject } from '../../domain/heap.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import { fieldFor, nameOf } from './keys.ts';
import type { Interpreter, Position } from '../interpreter.ts';
import { mayBeOutcome, overridesBy, presetsIn, type Overwrite } from './overrides.ts';

export interface PropertyValue {
  readonly at: Location;
  /** Undefined for a spread. */
  readonly key: Value | undefined;
  readonly value: Value;
}

/** Collects the fields of one object literal, property by property. */
class Literal {
  readonly #fields = new Map<string, Value>();
  readonly #written = new Map<string, Location>();
  readonly #overrides = new Map<string, Value>();
  /** The fields that come from an object such as `DEFAULTS`. See {@link presetsIn}. */
  readonly #presets = new Set<string>();
  #isOpen = false;

  private readonly interpreter: Interpreter;
  private readonly state: State;
  private readonly position: Position;

  constructor(interpreter: Interpreter, state: State, position: Position) {
    this.interpreter = interpreter;
    this.state = state;
    this.position = position;
  }

  addProperty(key: Value, value: Value, at: Location): void {
    if (key.kind === 'term') this.#noteOverrides({ key }); // as in `{ limit: 1, [name]: value }`
    this.#setField(fieldFor(key, value), value);
    this.#written.set(nameOf(key), at);
  }

  addSpread(value: Value): void {
    const source = this.state.get(value);
    this.#noteOverrides({ spread: value });
    this.#copyFields(source);
    // What this path has assigned to a shared or unknown object is in its patch.
    this.#copyFields(this.state.heap.get(value));

    for (const name of presetsIn(this.state, value)) this.#presets.add(name);
    for (const [name, place] of source?.written ?? []) this.#written.set(name, place);
    // An unknown value is kept in a hidden field, where `spreadsOf` finds it.
    if (value.kind === 'term') this.#fields.set(`[...${this.#fields.size}]`, value);
    this.#isOpen ||= value.kind === 'term' || source?.isOpen === true;
  }

  toObject(): HeapObject {
    const overrides = this.#overrides.size > 0 ? this.#overrides : undefined;
    return heapObject('record', {
      fields: this.#fields,
      written: this.#written,
      isOpen: this.#isOpen,
      overrides,
    });
  }

  #setField(name: string, value: Value): void {
    this.#fields.set(name, value);
    this.#presets.delete(name);
    this.#overrides.delete(name);
  }

  #copyFields(source: HeapObject | undefined): void {
    for (const [name, value] of source?.fields ?? []) this.#setField(name, value);
    for (const [name, override] of source?.overrides ?? []) this.#overrides.set(name, override);
  }

  /** Records which of the fields so far a spread or an unknown key may override. */
  #noteOverrides(overwrite: Overwrite): void {
    const { interpreter, state, position } = this;
    const before = heapObject('record', { fields: this.#fields });
    for (const [name, override] of overridesBy(interpreter, state, before, overwrite)) {
      const isDefault = this.#presets.has(name) || !mayBeOutcome(interpreter, state, before, position);
      if (isDefault) this.#overrides.set(name, override);
    }
  }
}

/** The object of a literal. A spread of an unknown value may override the fields before it. */
export function objectOf(
  interpreter: Interpreter,
  state: State,
  properties: readonly PropertyValue[],
  position: Position,
): HeapObject {
  const literal = new Literal(interpreter, state, position);
  for (const { key, value, at } of properties) {
    if (key) literal.addProperty(key, value, at);
    else literal.addSpread(value);
  }
  return literal.toObject();
}

/** The unknown values that were spread into an object. */
export const spreadsOf = (object: HeapObject): Value[] =>
  [...object.fields].flatMap(([name, value]) => (name.startsWith('[...') ? [value] : []));

const isModule = (value: Value | undefined): boolean => value?.kind === 'term' && value.op === 'module';

/**
 * Chooses the spread value from which to read a field that the literal does not list. In a barrel such as
 * `{ ...require('./a'), ...require('./b') }`, it is the last module that exports the name.
 * Otherwise it is the first spread.
 */
export function spreadWith(
  interpreter: Interpreter,
  state: State,
  object: HeapObject,
  name: string,
): Value | undefined {
  const spreads = spreadsOf(object);
  // If the module lacks the name, `force` gives the term `module.name` back, whose `args[0]` is the module.
  const exportsName = (module: Value): boolean => {
    const value = interpreter.force(state, interpreter.values.field(module, name));
    return value.kind !== 'term' || !isModule(value.args[0]);
  };
  return (spreads.length > 1 ? spreads.filter(isModule).findLast(exportsName) : undefined) ?? spreads[0];
}
