/* Reads and writes the properties of objects. */
import { sideTable } from '../../../support/side-table.ts';
import { Status } from '../../domain/errors.ts';
import { emptied, heapObject, withField, type HeapObject } from '../../domain/heap.ts';
import { hasCyclicChain, objectsInChainOf, prototypeChainOf } from '../../domain/prototypes.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import {
  isErrorPath,
  isNullish,
  libraryNameOf,
  ownersOf,
  untyped,
  type Closure,
  type LazyShape,
  type Shape,
  type Term,
  type Value,
} from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { attach, isLocals } from '../entry-points/attached.ts';
import { append, elementsOf, sizeOf } from '../collections/collections.ts';
import { errorsIn, isInHandler, mark } from '../errors/error-flow.ts';
import {
  fieldFor,
  getterField,
  hasConstantKeys,
  isComputed,
  loadComputed,
  nameOf,
  setterField,
} from './keys.ts';
import { endPath, ignoresTypeErrorAt } from '../limits/abandoned-paths.ts';
import { readByError, rowsFor, selectsAny } from '../tables/look-ups.ts';
import { noteExitCode } from '../errors/exit-code.ts';
import type { Interpreter, Position } from '../interpreter.ts';
import { spreadWith } from './object-literals.ts';
import { overrideFields, overrideOf } from './overrides.ts';
import { overrideThrows, overridesOfPlaceholder } from './placeholders.ts';
import { noteRemoval } from '../collections/queues.ts';
import { noteSharedAssignment } from '../self-clearing-promises.ts';
import { memberShape } from './shapes.ts';
import { initialValues, publish } from '../shared-state.ts';
import { isConstantColumn } from '../tables/tables.ts';
import { closureIn, forkOver, onSharedStore, releaseUnknownProducer } from './variables.ts';
import { noteUnknownExport } from '../packages/unread-packages.ts';
import { noteApplicationErrorName } from '../errors/application-error-names.ts';
import type { TermOperator } from '../../domain/term-operators.ts';
import { runState } from '../run-state.ts';

const instances = runState(() => new Map<Value, Value>());

/** The fields that any path has assigned on an object of a library. */
export const libraryFields = sideTable<Value, Map<string, Value>>(() => new Map());

/** The class that a declared type stands for. */
export function classOfShape(
  interpreter: Interpreter,
  state: State,
  { file, name, specifier }: Extract<Shape, { is: 'instance' }>,
): Value | undefined {
  if (specifier !== undefined) {
    return interpreter.force(state, interpreter.import(state, specifier, name, file));
  }
  const module = interpreter.project.moduleOf(file);
  return module && interpreter.variable(state, module, name);
}

/** The operators that choose one element of a collection. */
const CHOOSING: ReadonlySet<TermOperator> = new Set(['index', 'entry', 'element', 'taken']);

/**
 * The instances that stand for any element of a collection, as for `workers[partition]` with
 * `Record<number, Worker>`.
 */
export const elementInstancesOf = (interpreter: Interpreter): Value[] =>
  [...instances(interpreter)]
    .filter(([value]) => ownersOf(value).some((owner) => owner.kind === 'term' && CHOOSING.has(owner.op)))
    .map(([, instance]) => instance);

/**
 * If a value's declared type is a class of the project, returns an instance of that class: its singleton, or
 * one constructed with unknown arguments.
 */
function instantiate(interpreter: Interpreter, state: State, value: Term): Value {
  const { shape } = value;
  if (shape?.is !== 'instance') return value;
  const known = instances(interpreter);
  let instance = known.get(value);
  if (instance) return instance;

  // Until the instance is made, the value stands for itself.
  known.set(value, value);
  const constructor = classOfShape(interpreter, state, shape);
  if (constructor?.kind !== 'closure') {
    const { file, name, specifier } = shape;
    const target = specifier === undefined ? undefined : interpreter.project.resolve(specifier, file);
    noteUnknownExport(interpreter, value, { file: target?.kind === 'file' ? target.file : file, name });
    return value;
  }

  publish(interpreter, state, [constructor]);
  const singleton = interpreter.models.singletonOf(interpreter, constructor);
  const made = singleton
    ? []
    : interpreter.probe(constructor, undefined, true).filter(({ isThrow }) => !isThrow); // `true`: with `new`
  for (const outcome of made) publish(interpreter, outcome.state, [outcome.value]);
  instance = singleton ?? made[0]?.value ?? value;
  known.set(value, instance);
  return instance;
}

/** The object that a value stands for, as far as it can be resolved. */
export const resolveObject = (interpreter: Interpreter, state: State, value: Value): Value =>
  value.kind === 'term' ? instantiate(interpreter, state, value) : value;

function loadFromTerm(
  interpreter: Interpreter,
  state: State,
  object: Term,
  key: Value,
  { site }: Position,
): Value {
  const name = nameOf(key);
  const { shape } = object;
  // Both spellings must give one value, because the models compare a limit with `Infinity`.
  if (name === 'POSITIVE_INFINITY' && libraryNameOf(object) === 'Number') {
    return interpreter.values.library('Infinity');
  }
  const member = isComputed(name) ? undefined : interpreter.host.member(state, object, name);
  if (member) return member;
  const attached = interpreter.attached.get(name)?.(object, state, site);
  if (attached) return attached;
  if (isComputed(name)) {
    return interpreter.values.term('index', [object, key], {
      shape: shape?.is === 'list' ? shape.item() : undefined,
    });
  }
  const field = interpreter.values.field(object, name, {
    shape: memberShape(interpreter, shape, name),
    site: isErrorPath(object) ? site : undefined,
  });
  return interpreter.isEager(field) ? interpreter.force(state, field) : field;
}

function declaredShape(state: State, address: Value, name: string): ReturnType<LazyShape> {
  for (const { types } of objectsInChainOf(state, address)) {
    const type = types?.get(name);
    if (type) return type();
  }
  return undefined;
}

/** Gives an unknown value the client type that its field declares, as in `private producer: Producer`. */
function withDeclaredClient(
  interpreter: Interpreter,
  state: State,
  address: Value,
  name: string,
  value: Value,
): Value {
  const shape = value.kind === 'term' ? declaredShape(state, address, name) : undefined;
  return shape?.is === 'client' ? interpreter.values.typed(value, shape) : value;
}

/**
 * Finds a field in an object or its prototypes. If the search stops at an unknown prototype, such as that of
 * a library's class, returns that as `unknownBase`.
 */
function lookUp(
  state: State,
  address: Value,
  name: string,
): { value?: Value | undefined; unknownBase?: Term | undefined } {
  for (const at of prototypeChainOf(state, address)) {
    const object = state.get(at);
    if (!object && at !== address) return at.kind === 'term' ? { unknownBase: at } : {};
    const value = object?.fields.get(name);
    if (value) return { value };
  }
  return {};
}

const enclosingAt = (depth: number, fn: IrFunction): IrFunction =>
  fn.parent && fn.depth > depth ? enclosingAt(depth, fn.parent) : fn;

/** Finds the method of an object that contains a function. */
function methodAround(state: State, address: Value, fn: IrFunction): Value | undefined {
  for (const object of objectsInChainOf(state, address)) {
    for (const value of object.fields.values()) {
      const isMethod = value.kind === 'closure' && value.fn.kind !== 'constructor';
      if (isMethod && encloses(value.fn.at, fn.at)) return value;
    }
  }
  return undefined;
}

/**
 * A closure for a function that assigns an object's field without being its method, as `connect` does in
 * `const link = {}; function connect() { link.producer = … }`. Undefined if its scopes are not known.
 */
function closureBeside(
  interpreter: Interpreter,
  address: Value,
  fn: IrFunction,
  { frame }: Position,
): Value | undefined {
  let scopes = address.kind === 'closure' ? address.scopes : [];
  const allocator = address.kind === 'object' ? address.site.caller : undefined;
  const isAllocatedByEntryPoint = allocator !== undefined && !allocator.caller;
  // The object was made directly by a top level or an entry point, so that is the only scope.
  if (isAllocatedByEntryPoint) scopes = [allocator];

  // The object is a variable of a factory, and both the reader and the function are inside that factory.
  const depth = frame && allocator ? frame.scopes.indexOf(allocator) : -1;
  if (frame && depth > 0 && enclosingAt(depth, fn) === enclosingAt(depth, frame.closure.fn)) {
    scopes = frame.scopes.slice(0, depth + 1);
  }
  return scopes[0]?.at.file === fn.at.file ? closureIn(interpreter, scopes, fn) : undefined;
}

function loadFromList(
  interpreter: Interpreter,
  state: State,
  address: Value,
  list: HeapObject,
  name: string,
): Value | undefined {
  if (list.kind !== 'list' && list.kind !== 'map') return undefined;
  if (name === 'size' || (name === 'length' && list.kind === 'list')) {
    return sizeOf(interpreter, state, address, list);
  }
  if (list.kind !== 'list' || !/^\d+$/.test(name)) return undefined;
  if (list.isExact) return list.items[Number(name)] ?? interpreter.values.undefined;
  return list.isNonEmpty && name === '0'
    ? list.items[0]
    : interpreter.values.field(elementsOf(interpreter, state, address).structuralValue, name, {
        shape: memberShape(interpreter, list.shape, name),
      });
}

/** A field of a heap object, with its value and declared type. */
interface Field extends ReturnType<typeof lookUp> {
  readonly address: Value;
  readonly object: HeapObject;
  readonly name: string;
  readonly shape: Shape | undefined;
  readonly isShared: boolean;
}

/**
 * Reads a field of a shared object. An earlier call may have assigned it, so the path forks for each value
 * that its writers or its type allow.
 */
function loadShared(
  interpreter: Interpreter,
  state: State,
  { address, object, name, value, shape }: Field,
  position: Position,
): Value | Outcome[] | undefined {
  // A method of the prototype is assumed never to be reassigned.
  const isMethod = value?.kind === 'closure' && value.fn.kind !== 'arrow' && !object.fields.has(name);
  const writers = isMethod ? [] : interpreter.project.propertyWriters(name);
  if (isMethod || (writers.length === 0 && !shape)) return undefined; // it keeps its initial value
  if (isConstantColumn(interpreter, address, name)) return undefined;
  if (writers.length > 0) interpreter.events.readShared(value, name);
  const closureOf = (fn: IrFunction): Value | undefined =>
    methodAround(state, address, fn) ?? closureBeside(interpreter, address, fn, position);
  const values = initialValues(interpreter, {
    address,
    field: name,
    initial: value,
    writers,
    shape,
    closureOf,
  }).map((initial) => interpreter.values.typed(initial, shape));
  if (values.length === 1) return values[0];
  return forkOver(state, values, (path, chosen) => {
    patch(path, address, name, chosen);
  });
}

/**
 * A field that the object is not known to have. It may come from an unknown base class, a spread or
 * dependency injection.
 */
function loadUnlisted(interpreter: Interpreter, state: State, field: Field, position: Position): Value {
  const { address, object, name, shape, unknownBase, isShared } = field;
  const inherited = unknownBase && !shape ? interpreter.host.member(state, unknownBase, name) : undefined;
  if (inherited) return inherited;
  const spread = spreadWith(interpreter, state, object, name);
  if (spread?.kind === 'term') {
    return loadFromTerm(interpreter, state, spread, interpreter.values.constant(name), position);
  }
  if (!mayExist(interpreter, field) && !hasCyclicChain(state, address)) return interpreter.values.undefined;

  const hasLibraryBase = libraryNameOf(unknownBase) !== undefined;
  return interpreter.values.field(address, name, {
    shape: shape ?? (hasLibraryBase ? memberShape(interpreter, unknownBase?.shape, name) : undefined),
    taint: isShared ? 0 : errorsIn(interpreter, state, [address]),
  });
}

/**
 * Whether the language gives a member to every object of a kind, such as `name` to a function. Its value is
 * not modelled.
 */
function isBuiltInMember(address: Value, { kind }: HeapObject, name: string): boolean {
  if (address.kind === 'closure') return name in Function.prototype;
  if (kind === 'list') return name in Array.prototype || name in Set.prototype || name.startsWith('Symbol.');
  if (kind === 'map') return name in Map.prototype || name.startsWith('Symbol.');
  return name in (kind === 'deferred' ? Promise.prototype : Object.prototype);
}

/** The value of `key in owner`; undefined if it is not certain. */
export function hasProperty(
  interpreter: Interpreter,
  state: State,
  key: Value,
  owner: Value,
  { site }: Position,
): Value | undefined {
  const address = key.taint === 0 ? owner : interpreter.force(state, owner);
  const rows =
    state.get(address)?.kind === 'record' ? rowsFor(interpreter, state, address, key, site) : undefined;
  if (rows) return selectsAny(interpreter, rows);
  const object = key.kind === 'constant' && address.kind === 'object' ? state.get(address) : undefined;
  if (object?.kind !== 'record' || object.prototype || !hasConstantKeys(object)) return undefined;
  const name = nameOf(key);
  // Another entry point may have added the key.
  if (state.shared.has(address) && interpreter.project.propertyWriters(name).length > 0) return undefined;
  const value = object.fields.get(name);
  // `delete` is modelled as storing `undefined`, so that value does not show whether the key exists.
  return value === interpreter.values.undefined || isBuiltInMember(address, object, name)
    ? undefined
    : interpreter.values.constant(!!value);
}

/** Whether an object may have a field that it does not list. */
function mayExist(
  interpreter: Interpreter,
  { address, object, name, shape, unknownBase, isShared }: Field,
): boolean {
  if (object.isOpen || isBuiltInMember(address, object, name)) return true;
  // An unknown key, which is stored under a name such as `[17]`, may be this name.
  if (object.kind === 'record' && [...object.fields.keys()].some((key) => /^\[\d/.test(key))) return true;
  // An error that the program constructs has only the fields that it was given.
  if (libraryNameOf(unknownBase)?.endsWith('Error.prototype')) return name === 'stack';
  // If no code assigns a field such as `producer: Producer`, a framework must have injected it.
  const isInjected = shape?.is === 'client' && interpreter.project.propertyWriters(name).length === 0;
  return object.prototype !== undefined && (isShared || unknownBase !== undefined || isInjected);
}

function loadField(
  interpreter: Interpreter,
  state: State,
  field: Field,
  position: Position,
): Value | Outcome[] {
  const shared = field.isShared ? loadShared(interpreter, state, field, position) : undefined;
  if (shared) return shared;
  if (field.value) return interpreter.values.typed(field.value, field.shape);
  return loadUnlisted(interpreter, state, field, position);
}

/** Reads a method that only throws, if a subclass may override it. Undefined for any other function. */
function loadPlaceholder(
  { project, values }: Interpreter,
  state: State,
  address: Value,
  name: string,
  method: Closure,
  site: Site,
): Value | Outcome[] | undefined {
  // In a handler, an override may exit or throw, so a placeholder is not assumed to return there.
  if (isInHandler(state, site)) return undefined;
  const overrides = overridesOfPlaceholder(method.fn, address, project);
  if (overrides.length === 0) return undefined;

  const unknownMethod = values.field(address, name);
  if (!overrides.some((override) => overrideThrows(override, project))) return unknownMethod;
  // The override may return or throw. The placeholder, which always throws, stands in for the second case.
  return [returning(state.fork(), unknownMethod), returning(state, method)];
}

/** @param value - The field of that name, if the object has one. */
function getterOf(
  { project }: Interpreter,
  state: State,
  address: Value,
  name: string,
  value: Value | undefined,
): Value | undefined {
  if (value) return value.kind === 'closure' && value.fn.kind === 'getter' ? value : undefined;
  // Getters from `Object.defineProperty` are looked for only once an installed package has been loaded.
  return project.installedFiles.size > 0 ? lookUp(state, address, getterField(name)).value : undefined;
}

function loadFromObject(
  interpreter: Interpreter,
  state: State,
  address: Value,
  key: Value,
  position: Position,
): Value | Outcome[] {
  const name = nameOf(key);
  const object = state.get(address) ?? heapObject('record', { isOpen: address.kind === 'object' });
  const listed = loadFromList(interpreter, state, address, object, name);
  if (listed) return listed;

  const { value, unknownBase } = lookUp(state, address, name);
  if (value?.kind === 'closure' && object.prototype) {
    const overridden = loadPlaceholder(interpreter, state, address, name, value, position.site);
    if (overridden) return overridden;
  }
  const getter = getterOf(interpreter, state, address, name, value);
  if (getter) return interpreter.call(getter, { ...position, state, receiver: address, args: [] });

  if (!value && isComputed(name)) {
    return (
      (object.kind === 'map' ? undefined : readByError(interpreter, state, address, key, position.site)) ??
      loadComputed(interpreter, state, address, object, key)
    );
  }
  if (!value && name === 'prototype' && address.kind === 'closure') {
    return addPrototype(interpreter, state, address);
  }

  // A path that has created the object itself holds it as a record, and so knows its fields.
  const isShared = state.shared.has(address) && state.heap.get(address)?.kind !== 'record';
  const field = {
    address,
    object,
    name,
    value,
    unknownBase,
    isShared,
    shape: declaredShape(state, address, name),
  };
  return loadField(interpreter, state, field, position);
}

function addPrototype(interpreter: Interpreter, state: State, closure: Value): Value {
  const site = closure.kind === 'closure' ? closure.scopes.at(-1)?.child(closure, closure.fn.at) : undefined;
  if (!site) return interpreter.values.undefined;
  const prototype = interpreter.values.ref(site);
  state.set(prototype, heapObject('record'));
  state.set(closure, withField(state.get(closure) ?? heapObject('record'), 'prototype', prototype));
  return prototype;
}

/** Reads a property. A path that reads one of `null` or `undefined` ends: it is taken to be infeasible. */
export function load(
  interpreter: Interpreter,
  state: State,
  from: Value,
  key: Value,
  position: Position,
): Value | Outcome[] {
  const object = resolveObject(interpreter, state, from);
  if (isNullish(object)) {
    return ignoresTypeErrorAt(interpreter, position.site)
      ? interpreter.values.field(object, nameOf(key))
      : endPath(interpreter, { state, site: position.site }, 'nullish');
  }

  // An overridden default comes first, then what this path has assigned, and then the object itself.
  const override = object.kind === 'object' ? overrideOf(interpreter, state, object, nameOf(key)) : undefined;
  if (override) return withDeclaredClient(interpreter, state, object, nameOf(key), override);
  const onPath = state.heap.get(object);
  const patched = onPath?.kind === 'patch' ? onPath.fields.get(nameOf(key)) : undefined;
  if (patched) return withDeclaredClient(interpreter, state, object, nameOf(key), patched);

  if (object.kind === 'term') return loadFromTerm(interpreter, state, object, key, position);
  if (object.kind === 'object' || object.kind === 'closure') {
    return loadFromObject(interpreter, state, object, key, position);
  }
  return interpreter.values.field(object, nameOf(key));
}

/** Normalises a result, which is one value or the outcomes of a forked path, to a list of outcomes. */
export const outcomesOf = (state: State, result: Value | Outcome[]): Outcome[] =>
  Array.isArray(result) ? result : [returning(state, result)];

/** An object with the fields that this path has assigned, if it is shared. Deleted fields are left out. */
export function withOwnStores(state: State, address: Value): HeapObject | undefined {
  const object = state.get(address);
  const onPath = state.heap.get(address);
  if (!object || onPath?.kind !== 'patch') return object;
  const fields = [...new Map([...object.fields, ...onPath.fields])];
  return {
    ...object,
    fields: new Map(fields.filter(([name, value]) => !isComputed(name) || !isNullish(value))),
    keys: new Map([...(object.keys ?? []), ...(onPath.keys ?? [])]),
  };
}

export function patch(state: State, address: Value, name: string, value: Value): void {
  state.set(address, withField(state.heap.get(address) ?? heapObject('patch'), name, value));
}

/**
 * The value that a store overwrites. For a computed key that this path has not assigned, returns the object
 * itself, which represents any of its values.
 */
const overwritten = (state: State, address: Value, name: string): Value | undefined =>
  state.heap.get(address)?.fields.get(name) ??
  state.get(address)?.fields.get(name) ??
  (isComputed(name) ? address : undefined);

/** Executes `target[key] = value`. Gives the outcomes of the property's setter, if it has one. */
export function assignProperty(
  interpreter: Interpreter,
  state: State,
  target: Value,
  key: Value,
  value: Value,
  position: Position,
): Outcome[] | undefined {
  const receiver = resolveObject(interpreter, state, target);
  // A class's static getters and setters are lowered to stores. Such a store defines the accessor, and must
  // not call the setter.
  const isAccessor = value.kind === 'closure' && (value.fn.kind === 'getter' || value.fn.kind === 'setter');
  const setter = isAccessor ? undefined : lookUp(state, receiver, setterField(nameOf(key))).value;
  if (setter) return interpreter.call(setter, { ...position, state, receiver, args: [value] });
  if (key.kind === 'term') overrideFields(interpreter, state, receiver, { key }, position);
  store(interpreter, state, receiver, key, value, position);
  return undefined;
}

/** Assigns a field of a shared or unknown object. The path keeps the value in a patch. */
function storeInPatch(
  interpreter: Interpreter,
  state: State,
  address: Value,
  name: string,
  value: Value,
  site: Site,
): void {
  // A property that is set on the error itself is not shared state, but the error then holds the value.
  if (!isErrorPath(address)) {
    noteExitCode(interpreter, address, name, site);
    onSharedStore(interpreter, state, overwritten(state, address, name), value, site, {
      name,
      owner: address,
    });
  }
  noteSharedAssignment(interpreter, state, address, name, value, site);
  releaseUnknownProducer(interpreter, state, address, name, value, site);
  patch(state, address, name, value);
  if (libraryNameOf(address)) libraryFields(untyped(address)).set(name, value);
  if (isLocals(address)) attach(interpreter, state, name, value, isLocals); // `app.locals.bus = bus`
}

/** An assignment to `length` is taken to empty the list, and any other to add an element somewhere. */
function storeInList(
  interpreter: Interpreter,
  state: State,
  address: Value,
  list: HeapObject,
  name: string,
  value: Value,
): void {
  const isCleared = name === 'length';
  if (isCleared) noteRemoval(interpreter, state, address);
  state.set(address, isCleared ? emptied(list) : { ...append(list, value), isExact: false });
}

/** The fields in which programs say what kind an error is. */
const ERROR_NAME_FIELDS: ReadonlySet<string> = new Set(['name', 'type', 'code']);

export function store(
  interpreter: Interpreter,
  state: State,
  target: Value,
  key: Value,
  value: Value,
  { site }: Position,
): void {
  const address = resolveObject(interpreter, state, target);
  if (address.kind !== 'object' && address.kind !== 'closure' && address.kind !== 'term') return;

  const name = fieldFor(key, value);
  const object = state.get(address);
  const onPath = state.heap.get(address);
  // A function gets its object at the first store, as in `publish.retries = 3`.
  const isLocal = onPath ? onPath.kind !== 'patch' : address.kind === 'closure' && !object;
  if (object?.kind === 'list') storeInList(interpreter, state, address, object, name, value);
  else if (isLocal) state.set(address, withField(onPath ?? heapObject('record'), name, value));
  else storeInPatch(interpreter, state, address, name, value, site);

  // Remember the unknown key itself, since the field's name has only its id.
  const changed = isComputed(name) && key.kind !== 'constant' ? state.heap.get(address) : undefined;
  if (changed && changed.kind !== 'list') {
    state.set(address, { ...changed, keys: new Map(changed.keys).set(name, key) });
  }

  // An error counts as collected in a plain object or a list, but not in a field of a class's instance.
  if (!object?.prototype) mark(state, errorsIn(interpreter, state, [value]), Status.Collected);
  if (ERROR_NAME_FIELDS.has(name)) noteApplicationErrorName(interpreter, state, value);
  interpreter.events.retained(state, value, address, site);
}
