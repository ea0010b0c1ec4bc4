/*
 * All producers that one line creates are the same value to the analysis. If they are stored under keys or
 * indices, as in `producers[partition]`, that value stands for several producers.
 */
import type { HeapObject } from '../../domain/heap.ts';
import { reachable } from '../../domain/reachability.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import { hasConstantKeys } from '../../engine/objects/keys.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { elementInstancesOf } from '../../engine/objects/objects.ts';

/** The contents of an object that may each stand for several values, like the elements of a list. */
function summarisedIn(object: HeapObject): readonly Value[] {
  if (object.kind === 'list') return object.items;
  const values = [...object.fields.values()];
  const isSingleEntry = values.length === 1 && hasConstantKeys({ ...object, isOpen: false });
  const isRecord = object.kind !== 'map' && hasConstantKeys(object);
  // Under a computed key, as in `all[partition]`, or in a map with several entries, one may stand for many.
  if (!isSingleEntry && !isRecord) return values;
  // Each field is one value, unless several hold the same, as a loop over `all[key] = create()` gives.
  return values.filter((value, index) => values.includes(value, index + 1));
}

/** Whether a producer's value may stand for several producers. */
export function isOneOfSeveral(interpreter: Interpreter, state: State, producer: Value): boolean {
  const summarised = [...state.shared.values(), ...state.heap.values()].flatMap(summarisedIn);
  const starts = [...summarised, ...elementInstancesOf(interpreter)];
  return reachable(interpreter.values, state, starts, 'data').has(producer);
}
