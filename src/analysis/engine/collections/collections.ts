/* Lists and iteration. A list is exact, or a summary of the values that its elements may have. */

import { MAX_ROWS } from '../../coverage-limits.ts';
import { heapObject, type HeapObject } from '../../domain/heap.ts';
import { structuralValueOf, isKeptInJoin, reachable } from '../../domain/reachability.ts';
import { isRelevant } from '../calls/relevant-calls.ts';
import type { Site } from '../../domain/sites.ts';
import { MAX_FACTS, newMark, type State } from '../../domain/state.ts';
import {
  Flag,
  hasFlag,
  freshTermsOf,
  shapeOf,
  union,
  type Ref,
  type Term,
  type Value,
} from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import { invalidate, hasIsolatedFailure, markBounded, undoInvalidation } from '../errors/error-flow.ts';
import { isAfterFailure, type Interpreter, type Position } from '../interpreter.ts';
import { itemShape } from '../objects/shapes.ts';
import { isSetUp } from '../tables/tables.ts';

/**
 * A list keeps at most this many items that the analysis does not track. Further ones are represented by one
 * unknown element.
 */
const MAX_UNTRACKED_ITEMS = 24;

/** Pushing an item that a list has already makes it inexact. Below this length, a constant may repeat. */
const MAX_WITH_REPEATS = 4;

/** The longest list that a loop goes through one by one, unless it is a table. */
export const MAX_UNROLLED = 48;

/** Marks a path that is unrolling a loop over a list whose elements are all known. */
export const UNROLLING = newMark();

/** Any element of an unknown collection. */
export function elementOf(interpreter: Interpreter, source: Value, shape = shapeOf(source)): Term {
  return interpreter.values.term('element', [source], {
    shape: itemShape(interpreter, shape),
    isFresh: true,
  });
}

export interface Elements {
  readonly items: readonly Value[];
  readonly isExact: boolean;
  /** For a list that is not exact, the terms that take a new value in each iteration. */
  readonly freshTerms: readonly Term[];
  readonly structuralValue: Value;
}

/** The list of a map's or a record's `[key, value]` pairs. */
export function entriesOf(
  interpreter: Interpreter,
  state: State,
  { site }: Ref,
  object: HeapObject,
): HeapObject {
  const items = [...object.fields].map(([name, value]) => {
    // A name in brackets stands for an unknown key. See `nameOf` in keys.ts.
    const key =
      object.keys?.get(name) ??
      (name.startsWith('[')
        ? interpreter.values.term('key', freshTermsOf(structuralValueOf(interpreter.values, state, value)))
        : interpreter.values.constant(name));
    return allocate(
      interpreter,
      state,
      site.child(interpreter.values.constant(name), site.at),
      heapObject('list', { items: [key, value] }),
    );
  });
  return heapObject('list', {
    items,
    isExact: !object.isOpen && ![...object.fields.keys()].some((name) => name.startsWith('[')),
  });
}

/**
 * Allocates the list that iterating over a map gives. Undefined for any other value, and for a map without
 * known entries.
 */
export function pairsOf(interpreter: Interpreter, state: State, source: Value): Value | undefined {
  const object = state.get(source);
  if (object?.kind !== 'map' || object.fields.size === 0 || source.kind !== 'object') return undefined;

  // The function `entriesOf` serves only as a unique key, so that the list gets an address of its own.
  const site = source.site.child(entriesOf, source.site.at);
  return allocate(interpreter, state, site, entriesOf(interpreter, state, source, object));
}

/** The values that iterating over `source` gives. */
export function elementsOf(interpreter: Interpreter, state: State, source: Value): Elements {
  const object = state.get(source);
  const pairs = pairsOf(interpreter, state, source);
  if (pairs) return elementsOf(interpreter, state, pairs);
  const whole = structuralValueOf(interpreter.values, state, source);
  if (object?.kind !== 'list') {
    const element = elementOf(interpreter, whole, object?.shape ?? shapeOf(source));
    return { items: [element], isExact: false, freshTerms: [element], structuralValue: whole };
  }
  // An open list gets one unknown element. If it holds clients, functions or errors, those stand for all.
  const items =
    object.isOpen && !object.items.some(isKeptInJoin)
      ? [...object.items, elementOf(interpreter, source, object.shape)]
      : object.items;
  const freshTerms = object.isExact
    ? []
    : items.map((item) => freshTermsOf(structuralValueOf(interpreter.values, state, item))).reduce(union, []);
  return { items, isExact: object.isExact, freshTerms, structuralValue: whole };
}

export function append(list: HeapObject, value: Value): HeapObject {
  const keepsRepeat = list.isExact && value.kind === 'constant' && list.items.length < MAX_WITH_REPEATS;
  if (list.items.includes(value) && !keepsRepeat) return { ...list, isExact: false, isNonEmpty: true };

  if (list.items.length >= MAX_UNTRACKED_ITEMS && value.kind !== 'promise' && value.taint === 0) {
    return { ...list, isExact: false, isOpen: true, isNonEmpty: true };
  }
  return { ...list, items: [...list.items, value], isNonEmpty: true };
}

/** Like {@link append}, but a table that is being built keeps all its rows in order. */
export function appendRow(
  interpreter: Interpreter,
  state: State,
  list: HeapObject,
  row: Value,
  position: Position,
): HeapObject {
  const isBuilding =
    position.rowIteration !== undefined || (!position.isInLoop && isSetUp(interpreter, state, position));
  // `append` would drop this row from a long list, and so lose the row's `Oversized` flag.
  const isOversized =
    list.items.length >= MAX_UNTRACKED_ITEMS &&
    hasFlag(structuralValueOf(interpreter.values, state, row), Flag.Oversized);
  if (!isOversized) {
    const isRowOfTable = isBuilding && list.isExact && row.kind !== 'promise';
    if (!isRowOfTable) return append(list, row);
    if (list.items.length < MAX_ROWS) return { ...list, items: [...list.items, row], isNonEmpty: true };
  }

  // The table is too large. One unknown element stands for all the rows that a join could forget.
  const rest = elementOf(interpreter, oversized(interpreter, interpreter.values.ref(position.site)));
  return { ...list, items: [...list.items.filter(isKeptInJoin), rest], isExact: false, isOpen: false };
}

export interface ListItem {
  readonly value: Value;
  readonly isSpread: boolean;
  readonly at?: Location;
}

/** The list of an array literal or of arguments. */
export function listObjectOf(interpreter: Interpreter, state: State, parts: readonly ListItem[]): HeapObject {
  const items: Value[] = [];
  const written = new Map<string, Location>();
  let isExact = true;
  let isNonEmpty = false;
  for (const { value, isSpread, at } of parts) {
    if (isSpread) {
      const elements = elementsOf(interpreter, state, value);
      const source = state.get(value);
      for (const [index, place] of source?.written ?? []) {
        written.set(String(items.length + Number(index)), place);
      }
      items.push(...elements.items);
      isExact &&= elements.isExact;
      isNonEmpty ||= source?.isNonEmpty === true;
    } else {
      if (at && value.kind === 'constant') written.set(String(items.length), at);
      items.push(value);
      isNonEmpty = true;
    }
  }
  return heapObject('list', { items, isExact, isNonEmpty, written });
}

export function allocate(interpreter: Interpreter, state: State, site: Site, object: HeapObject): Value {
  const address = interpreter.values.ref(site);
  state.set(address, object);
  return address;
}

export function sizeOf(interpreter: Interpreter, state: State, address: Value, list: HeapObject): Value {
  const count = list.kind === 'map' ? list.fields.size : list.items.length;
  if (count > 0 && isAfterFailure(interpreter, state)) interpreter.events.decided(state, [address]);
  if (list.isExact || (count === 0 && !list.isOpen)) return interpreter.values.constant(count);
  const site = address.kind === 'object' ? address.site : undefined;
  // The size of an input list says nothing about how far the transaction has got, unlike that of a list such
  // as `sent`, which the code fills as it goes.
  const isInput = !list.isProgress && !state.shared.has(address);
  // The size of a non-empty list is represented as a counter with the minimum 1.
  if (list.isNonEmpty) {
    return interpreter.values.term('counter', [interpreter.values.constant(1)], {
      site,
      flags: isInput ? 0 : Flag.Local,
    });
  }
  const contents = structuralValueOf(interpreter.values, state, address);
  return isInput
    ? interpreter.values.summary('size', freshTermsOf(contents), { site })
    : interpreter.values.term('size', [contents]);
}

/** An unknown collection that stands for a table which is too large to evaluate. */
export const oversized = (interpreter: Interpreter, table: Value): Term =>
  interpreter.values.term('part', [table], { flags: Flag.Oversized });

/** Any element of a long list. A list that was built from an oversized table is oversized too. */
const elementOfLong = (interpreter: Interpreter, state: State, list: Value): Term =>
  elementOf(
    interpreter,
    hasFlag(structuralValueOf(interpreter.values, state, list), Flag.Oversized)
      ? oversized(interpreter, list)
      : list,
  );

/** One step of an iteration: the element and the iterator after it, or the end. */
export interface IterationStep {
  readonly state: State;
  readonly next?: { readonly item: Value; readonly iterator: Value };
}

/** The elements that a loop goes through. */
function iteratedElementsOf(
  interpreter: Interpreter,
  state: State,
  source: Value,
  isTable: boolean,
): Omit<Elements, 'structuralValue'> {
  const list = state.get(source);
  if (isTable && list?.isExact) return { items: list.items, isExact: true, freshTerms: [] };

  const elements = elementsOf(interpreter, state, source);
  if (isTable || elements.items.length <= MAX_UNROLLED || elements.items.some(isKeptInJoin)) return elements;
  // The functions in `Object.entries(handlers)` may run transactions.
  const parts = reachable(interpreter.values, state, elements.items, 'data');
  if ([...parts].some((part) => isRelevant(interpreter, part))) return elements;

  // A long list of untracked data is not unrolled. One unknown element represents all of them.
  const element = elementOfLong(interpreter, state, source);
  return { items: [element], isExact: false, freshTerms: [element] };
}

/** Advances an iterator. A collection of unknown size is assumed to have at least one element. */
export function advance(
  interpreter: Interpreter,
  state: State,
  iterator: Value,
  site: Site,
  isTable: boolean,
): IterationStep[] {
  if (iterator.kind !== 'cursor') return [{ state }];
  const { index, source } = iterator;
  const list = state.get(source);
  const { items, isExact, freshTerms } = iteratedElementsOf(interpreter, state, source, isTable);
  const stepTo = (path: State, position: number): IterationStep[] => {
    const item = items[position];
    return item
      ? [{ state: path, next: { item, iterator: interpreter.values.cursor(position + 1, source) } }]
      : [];
  };
  markBounded(state); // the end of the list may end a retry

  const size = list ? sizeOf(interpreter, state, source, list) : interpreter.values.field(source, 'length');
  // Once the loop has been entered, the path knows that the size is not zero.
  if (index === 0 && size.kind === 'term') {
    state.facts = [...state.facts.slice(-MAX_FACTS), { term: size, holds: true, site }];
  }
  if (isExact && items.length > 1) {
    state.marks = index < items.length ? state.marks | UNROLLING : state.marks & ~UNROLLING;
  }
  if (index < items.length) return stepTo(state, index);
  // The loop ends if no other elements can exist, or if further iterations would show nothing new.
  if (isExact || items.length === 0 || hasIsolatedFailure(state, site, isModelCode(site.at))) {
    return [{ state }];
  }

  // The size is unknown. One path ends the loop, and another goes through the items again, as new values.
  const again = state.fork();
  const successors = freshTerms.map((freshTerm) =>
    interpreter.values.term('advanced', [freshTerm], { site }),
  );
  for (const [index, freshTerm] of freshTerms.entries()) invalidate(again, freshTerm, successors[index]);
  undoInvalidation(state, successors);
  return [{ state }, ...stepTo(again, 0)];
}
