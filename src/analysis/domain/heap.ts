/* Heap objects. They are immutable: a store replaces the object at its address. */
import type { Location } from '../ir/instructions.ts';
import type { LazyShape, Shape, Value } from './values.ts';

export interface HeapObject {
  /**
   * A `cell` holds a captured variable, and a `deferred` the settlement of `new Promise`, in `items[0]`. A
   * `patch` holds the fields that this path has read or assigned on a shared or unknown object.
   */
  readonly kind: 'record' | 'list' | 'map' | 'cell' | 'deferred' | 'patch';
  readonly fields: ReadonlyMap<string, Value>;
  /**
   * The keys of a map, and the computed keys of a record, by the names of their fields. They tell `47` from
   * `'47'`.
   */
  readonly keys: ReadonlyMap<string, Value> | undefined;
  /** The elements of a list in order if it is exact; otherwise the values that its elements may have. */
  readonly items: readonly Value[];
  /**
   * For a list: `items` are exactly its elements. For a `deferred`: it can only be fulfilled, because its
   * executor takes no `reject` and has started no operation.
   */
  readonly isExact: boolean;
  /** It may have fields or elements that are not listed. For a `deferred`: its executor ran an operation. */
  readonly isOpen: boolean;
  readonly isNonEmpty: boolean;
  /** Elements have been taken out of it one by one. */
  readonly isQueue: boolean;
  /**
   * It is a collection that was written during a transaction, or added to after one, and so may record the
   * transaction's progress.
   */
  readonly isProgress: boolean;
  readonly prototype: Value | undefined;
  /** The declared type of a collection. */
  readonly shape: Shape | undefined;
  /** The declared types of a prototype's fields. */
  readonly types: ReadonlyMap<string, LazyShape> | undefined;
  /** Where its literal gives each field, or each element by its index. */
  readonly written: ReadonlyMap<string, Location> | undefined;
  /** The unknown value of each field that other data may have overridden. See engine/objects/overrides.ts. */
  readonly overrides: ReadonlyMap<string, Value> | undefined;
}

/** Going through this many entries of a heap takes about as long as one instruction. */
export const ENTRIES_PER_STEP = 64;

const NO_FIELDS: ReadonlyMap<string, Value> = new Map();
const NO_ITEMS: readonly Value[] = [];

export function heapObject(kind: HeapObject['kind'], parts: Partial<HeapObject> = {}): HeapObject {
  const items = parts.items ?? NO_ITEMS;
  return {
    kind,
    fields: parts.fields ?? NO_FIELDS,
    keys: parts.keys,
    items,
    isExact: parts.isExact ?? true,
    isOpen: parts.isOpen ?? false,
    isNonEmpty: parts.isNonEmpty ?? items.length > 0,
    isQueue: false,
    isProgress: false,
    prototype: parts.prototype,
    shape: parts.shape,
    types: parts.types,
    written: parts.written,
    overrides: parts.overrides,
  };
}

export const contentsOf = (object: HeapObject | undefined): Value[] =>
  object ? [...object.fields.values(), ...object.items] : [];

export const cell = (value: Value): HeapObject => heapObject('cell', { items: [value] });

export const withField = (object: HeapObject, name: string, value: Value): HeapObject => ({
  ...object,
  fields: new Map(object.fields).set(name, value),
  overrides: object.overrides?.has(name)
    ? new Map([...object.overrides].filter(([other]) => other !== name))
    : object.overrides,
});

/** Adds the overrides of the fields that have none yet. Without any, returns the same object. */
export function withOverrides(
  object: HeapObject,
  overrides: Iterable<readonly [string, Value]> | undefined,
): HeapObject {
  const added = overrides && [...overrides].filter(([name]) => !object.overrides?.has(name));
  return added?.length ? { ...object, overrides: new Map([...(object.overrides ?? []), ...added]) } : object;
}

/** Whether an object is an array, a set, a map or an object literal with nothing in it. */
export const isEmptyCollection = ({ kind, prototype, items, fields }: HeapObject): boolean =>
  kind !== 'deferred' && !prototype && items.length + fields.size === 0;

/** A collection about whose size nothing is known. */
export const opened = (object: HeapObject): HeapObject => ({
  ...object,
  isExact: false,
  isOpen: true,
  isNonEmpty: false,
});

/** A list with all its elements removed. An open list stays open, because other code may fill it again. */
export const emptied = ({ shape, isOpen }: HeapObject): HeapObject =>
  heapObject('list', { shape, isOpen, isExact: !isOpen });

/** The field in which an instance of a client's subclass holds the client itself. */
export const BASE_INSTANCE = '[...base]';
