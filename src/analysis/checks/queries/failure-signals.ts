/*
 * Lists what a call leaves in shared state that could tell other code about a failure.
 * `this.hasFailed = true` can; `this.batch = []`, `failures++` and `lastRun = Date.now()` do not say that the
 * producer is broken.
 */
import { isEmptyCollection } from '../../domain/heap.js';
import { sharedAddresses } from '../../domain/reachability.js';
import type { State } from '../../domain/state.js';
import { Flag, hasFlag, shapeOf, type Value } from '../../domain/values.js';

/** Whether a value is what the call has read from this same variable or field. A variable's name is empty. */
function isRestored(value: Value | undefined, address: Value, name: string): boolean {
  if (value?.kind !== 'term') return false;
  if (value.op === 'typed') return isRestored(value.args[0], address, name);
  return value.op === 'shared' && value.args[0] === address && value.name === name;
}

const canSignal = (value: Value): boolean =>
  !hasFlag(value, Flag.Counter | Flag.Volatile) && shapeOf(value)?.is !== 'client';

/** Each `[]` in the code is another object, but other code cannot tell them apart. */
function contentKeyOf(state: State, value: Value): string {
  const object = value.kind === 'object' ? state.get(value) : undefined;
  return object && !object.isOpen && isEmptyCollection(object) ? 'empty' : String(value.id);
}

/** One key for each location with its value. Compare them with the keys after a success. */
export function signalsIn(state: State): string[] {
  const signals: string[] = [];
  for (const address of sharedAddresses(state)) {
    const { kind, fields = [], items = [] } = state.heap.get(address) ?? {};
    for (const [key, value] of [...fields, ...items.entries()]) {
      if (canSignal(value) && !isRestored(value, address, kind === 'cell' ? '' : String(key))) {
        signals.push(`${address.id}.${key}=${contentKeyOf(state, value)}`);
      }
    }
  }
  return signals;
}
