/* Allocates objects, and reads and writes their properties. */
import { Status } from '../domain/errors.js';
import { heapObject, withField, type HeapObject, type Written } from '../domain/heap.js';
import { returning, type Outcome, type State } from '../domain/state.js';
import {
  Flag,
  isErrorPath,
  isNullish,
  libraryNameOf,
  shapeOf,
  type LazyShape,
  type Term,
  type Value,
} from '../domain/values.js';
import type { IrFunction } from '../ir/instructions.js';
import { oncePer } from '../cache/memoize.js';
import { append, elementsOf, sizeOf } from './collections.js';
import { assume } from './conditions.js';
import { age, errorsIn, mark } from './error-flow.js';
import type { Machine, Position } from './machine.js';
import { equals } from './operators.js';
import { memberShape } from './shapes.js';
import { initialValues, publish } from './shared-state.js';
import { closureIn, forkOver, onSharedStore } from './variables.js';

/** The name under which a key is stored. An unknown key has a name of its own, so that the same key finds the same value. */
export function nameOf(key: Value): string {
  if (key.kind === 'constant') return String(key.value);
  const shape = shapeOf(key);
  return shape?.is === 'library' && shape.name.startsWith('Symbol.') ? shape.name : `[${key.id}]`;
}

const isComputed = (name: string): boolean => name.startsWith('[');

export interface PropertyValue extends Written {
  readonly key: Value | undefined;
  readonly value: Value;
}

/** The object of a literal. A spread of an unknown value may override the fields before it. */
export function objectOf(state: State, properties: readonly PropertyValue[]): HeapObject {
  const fields = new Map<string, Value>();
  const written = new Map<string, Written>();
  let isOpen = false;
  for (const property of properties) {
    const { key, value } = property;
    if (key) {
      fields.set(nameOf(key), value);
      written.set(nameOf(key), property);
      continue;
    }
    const source = state.get(value);
    for (const part of [source, state.heap.get(value)])
      for (const [name, field] of part?.fields ?? []) fields.set(name, field);
    for (const [name, place] of source?.written ?? []) written.set(name, place);
    if (value.kind === 'term') fields.set(`[...${fields.size}]`, value);
    isOpen ||= value.kind === 'term' || source?.isOpen === true;
  }
  return heapObject('record', { fields, written, isOpen });
}

/** The unknown values that were spread into an object. */
export const spreadsOf = (object: HeapObject): Value[] =>
  [...object.fields].flatMap(([name, value]) => (name.startsWith('[...') ? [value] : []));

const isModule = (value: Value | undefined): boolean => value?.kind === 'term' && value.op === 'module';

/** The spread that a missing field is read from. In a barrel such as `{ ...require('./a'), ...require('./b') }`, the last that exports it. */
function spreadWith(m: Machine, state: State, spreads: readonly Value[], name: string): Value | undefined {
  const exportsName = (module: Value): boolean => {
    const value = m.force(state, m.values.term(`.${name}`, [module]));
    return value.kind !== 'term' || !isModule(value.args[0]);
  };
  return (spreads.length > 1 ? spreads.filter(isModule).findLast(exportsName) : undefined) ?? spreads[0];
}

const instances = oncePer<Machine, [], Map<Value, Value>>(() => new Map());

/** A value whose declared type is a class of the project stands for an instance made from unknown arguments. */
function instantiate(m: Machine, state: State, value: Term): Value {
  const { shape } = value;
  if (shape?.is !== 'instance') return value;
  const known = instances(m);
  let instance = known.get(value);
  if (instance) return instance;
  known.set(value, value);
  const module = m.project.moduleOf(shape.file);
  const constructor = module && m.variable(state, module, shape.name);
  if (constructor?.kind !== 'closure') return value;
  publish(m, state, [constructor]);
  const made = m.probe(constructor, undefined, true).filter(({ isThrow }) => !isThrow);
  for (const one of made) publish(m, one.state, [one.value]);
  known.set(value, (instance = made[0]?.value ?? value));
  return instance;
}

/** The object that a value stands for, as far as it can be resolved. */
export const resolveObject = (m: Machine, state: State, value: Value): Value =>
  value.kind === 'term' ? instantiate(m, state, value) : value;

function loadFromTerm(m: Machine, state: State, object: Term, key: Value, { site }: Position): Value {
  const name = nameOf(key);
  const { shape } = object;
  const member = isComputed(name) ? undefined : m.host.member(state, object, name);
  if (member) return member;
  if (name === 'POSITIVE_INFINITY' && libraryNameOf(object) === 'Number') return m.values.library('Infinity');
  if (isComputed(name))
    return m.values.term('index', [object, key], { shape: shape?.is === 'list' ? shape.item() : undefined });
  const field = m.values.term(`.${name}`, [object], {
    shape: memberShape(m, shape, name),
    site: isErrorPath(object) ? site : undefined,
  });
  return m.isEager(field) ? m.force(state, field) : field;
}

function declaredShape(state: State, object: HeapObject, name: string): ReturnType<LazyShape> {
  for (let at: HeapObject | undefined = object; at; at = at.prototype && state.get(at.prototype)) {
    const type = at.types?.get(name);
    if (type) return type();
  }
  return undefined;
}

/** A field of an object or of its prototypes. Gives the first prototype that is not in the heap as `unknownBase`. */
function lookUp(state: State, address: Value, name: string): { value?: Value; unknownBase?: Value } {
  for (let at: Value | undefined = address; at;) {
    const object = state.get(at);
    if (!object && at !== address) return at.kind === 'term' ? { unknownBase: at } : {};
    const value = object?.fields.get(name);
    if (value) return { value };
    at = object?.prototype;
  }
  return {};
}

/** Finds the method of an object that contains a function. */
function methodAround(m: Machine, state: State, address: Value, fn: IrFunction): Value | undefined {
  for (let object = state.get(address); object; object = object.prototype && state.get(object.prototype)) {
    for (const value of object.fields.values())
      if (
        value.kind === 'closure' &&
        value.fn.at.file === fn.at.file &&
        value.fn.at.start <= fn.at.start &&
        fn.at.end <= value.fn.at.end &&
        value.fn.kind !== 'constructor'
      )
        return value;
  }
  // Not a method: a function that names the object by a variable.
  let scopes = address.kind === 'closure' ? address.scopes : [];
  if (address.kind === 'object' && address.site.caller && !address.site.caller.caller)
    scopes = [address.site.caller];
  return scopes[0]?.at.file === fn.at.file ? closureIn(m, scopes, fn) : undefined;
}

/** A table indexed by a field of an error selects each entry for the errors that have its key. */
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
    const number = Number(name);
    const [yes, no] = assume(
      m,
      rest,
      equals(m, key, m.values.constant(Number.isInteger(number) ? number : name)),
      site.child(value, site.at),
    );
    if (yes) outcomes.push(returning(yes, value));
    rest = no;
  }
  return rest ? [...outcomes, returning(rest, m.values.undefined)] : outcomes;
}

export const hasConstantKeys = (object: HeapObject): boolean =>
  !object.isOpen && ![...object.fields.keys()].some(isComputed);

const MAX_DISPATCH = 8;

function loadComputed(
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
  // An element chosen by a counter is another one each time.
  const indexed = choices.map((choice) =>
    choice.kind === 'term' && choice.taint === 0 && !choice.shape
      ? m.values.term('index', [choice, key])
      : choice,
  );
  if (key.flags & Flag.Counter)
    for (const element of elementsOf(m, state, address).roots) age(state, element);
  return forkOver(state, indexed, () => undefined);
}

function loadFromList(
  m: Machine,
  state: State,
  address: Value,
  list: HeapObject,
  name: string,
): Value | undefined {
  if (name === 'length' || name === 'size') return sizeOf(m, state, address, list);
  if (list.kind !== 'list' || !/^\d+$/.test(name)) return undefined;
  if (list.isExact) return list.items[Number(name)] ?? m.values.undefined;
  return list.isNonEmpty && name === '0'
    ? list.items[0]
    : m.values.term(`.${name}`, [elementsOf(m, state, address).digest], {
        shape: memberShape(m, list.shape, name),
      });
}

function loadFromObject(
  m: Machine,
  state: State,
  address: Value,
  key: Value,
  position: Position,
): Value | Outcome[] {
  const name = nameOf(key);
  const object = state.get(address) ?? heapObject('record', { isOpen: address.kind === 'object' });
  const listed =
    object.kind === 'list' || object.kind === 'map'
      ? loadFromList(m, state, address, object, name)
      : undefined;
  if (listed) return listed;
  const { value, unknownBase } = lookUp(state, address, name);
  if (value?.kind === 'closure' && value.fn.kind === 'getter')
    return m.call(value, { ...position, state, receiver: address, args: [] });
  if (!value && isComputed(name)) return loadComputed(m, state, address, object, key, position);
  if (!value && name === 'prototype' && address.kind === 'closure') return addPrototype(m, state, address);
  const shape = declaredShape(state, object, name);
  const isShared = state.shared.has(address) && state.heap.get(address)?.kind !== 'record';
  const writers = isShared ? m.project.propertyWriters(name) : [];
  if (!value && unknownBase?.kind === 'term' && writers.length === 0 && !shape) {
    const inherited = m.host.member(state, unknownBase, name);
    if (inherited) return inherited;
  }
  if (isShared && (writers.length > 0 || shape) && (value?.kind !== 'closure' || value.fn.kind === 'arrow')) {
    if (value && writers.length > 0) m.events.readShared(value);
    const closureOf = (fn: IrFunction): Value | undefined => methodAround(m, state, address, fn);
    const values = initialValues(m, { address, field: name, initial: value, writers, shape, closureOf }).map(
      (one) => m.values.typed(one, shape),
    );
    if (values.length === 1 && values[0]) return values[0];
    return forkOver(state, values, (path, chosen) => {
      patch(path, address, name, chosen);
    });
  }
  if (value) return m.values.typed(value, shape);
  const spread = spreadWith(m, state, spreadsOf(object), name);
  if (spread?.kind === 'term') return loadFromTerm(m, state, spread, key, position);
  if (
    libraryNameOf(unknownBase)?.endsWith('Error.prototype') &&
    name !== 'stack' &&
    name !== 'toString' &&
    !object.isOpen
  )
    return m.values.undefined;
  // Dependency injection and subclasses add fields to an instance that its class does not assign.
  const mayExist =
    object.isOpen ||
    (object.prototype !== undefined && (isShared || unknownBase !== undefined || shape?.is === 'client'));
  return mayExist
    ? m.values.term(`.${name}`, [address], {
        shape:
          shape ??
          (libraryNameOf(unknownBase) === undefined ? undefined : memberShape(m, shapeOf(unknownBase), name)),
        taint: isShared ? 0 : errorsIn(m, state, [address]),
      })
    : m.values.undefined;
}

function addPrototype(m: Machine, state: State, closure: Value): Value {
  const site = closure.kind === 'closure' ? closure.scopes.at(-1)?.child(closure, closure.fn.at) : undefined;
  if (!site) return m.values.undefined;
  const prototype = m.values.ref(site);
  state.set(prototype, heapObject('record'));
  state.set(closure, withField(state.get(closure) ?? heapObject('record'), 'prototype', prototype));
  return prototype;
}

/** Reads a property. A path that reads one of `null` or `undefined` ends: it is taken to be infeasible. */
export function load(
  m: Machine,
  state: State,
  from: Value,
  key: Value,
  position: Position,
): Value | Outcome[] {
  const object = resolveObject(m, state, from);
  if (isNullish(object)) return [];
  const own = state.heap.get(object);
  const patched = own?.kind === 'patch' ? own.fields.get(nameOf(key)) : undefined;
  if (patched) return patched;
  if (object.kind === 'term') return loadFromTerm(m, state, object, key, position);
  if (object.kind === 'object' || object.kind === 'closure')
    return loadFromObject(m, state, object, key, position);
  return m.values.term(`.${nameOf(key)}`, [object]);
}

/** Continues with each value of a result that may have forked. */
export const outcomesOf = (state: State, result: Value | Outcome[]): Outcome[] =>
  Array.isArray(result) ? result : [returning(state, result)];

function patch(state: State, address: Value, name: string, value: Value): void {
  state.set(address, withField(state.heap.get(address) ?? heapObject('patch'), name, value));
}

export function store(
  m: Machine,
  state: State,
  target: Value,
  key: Value,
  value: Value,
  { site }: Position,
): void {
  const address = resolveObject(m, state, target);
  if (address.kind !== 'object' && address.kind !== 'closure' && address.kind !== 'term') return;
  const name = nameOf(key);
  const object = state.get(address);
  const own = state.heap.get(address);
  if (object?.kind === 'list') {
    const isCleared = name === 'length';
    state.set(
      address,
      isCleared ? heapObject('list', { shape: object.shape }) : { ...append(object, value), isExact: false },
    );
  } else if (own ? own.kind !== 'patch' : address.kind === 'closure' && !object)
    state.set(address, withField(own ?? heapObject('record'), name, value));
  else {
    // A note on the error itself tells nobody, but attaches what it holds.
    if (!isErrorPath(address))
      onSharedStore(m, state, own?.fields.get(name) ?? object?.fields.get(name), value, site);
    patch(state, address, name, value);
  }
  mark(state, object?.prototype ? 0 : errorsIn(m, state, [value]), Status.Stored);
  m.events.retained(state, value, address, site);
}
