/*
 * Finds a change to an unknown object between two sends. Both have the same symbolic record:
 *
 *   try { await publish(job); } catch { job.status = 'failed'; await publish(job); }
 */
import { reachableFrom } from '../../../../support/work-list.js';
import type { HeapObject } from '../../../domain/heap.js';
import { isTracked } from '../../../domain/reachability.js';
import type { Heap, State } from '../../../domain/state.js';
import { Flag, hasFlag, nameIn, ownersOf, type Value } from '../../../domain/values.js';
import { recomputationsOf } from '../../../engine/calls/repeated-computations.js';
import type { Machine } from '../../../engine/machine.js';
import { DELIVERY_FIELDS } from '../../../kafka/records.js';
import { operandsOf } from './unknown-results.js';

/** The objects that values hold or serialise as a whole: `job` in `encode(job)`, but not in `job.id`. */
export const wholeObjectsIn = (m: Machine, values: Iterable<Value>): Set<Value> =>
  reachableFrom([...values], (part) => {
    if (part.kind !== 'term' || ['field', 'function', 'parameter', 'this'].includes(part.op)) return [];
    // What was serialised only before the failure stays as it was.
    return recomputationsOf(m).get(part) === false ? [] : [...part.args, ...operandsOf(m, part)];
  });

const isClientOrFunction = (value: Value | undefined): boolean => value?.taint === 0 && isTracked(value);

/** A new count of attempts, timestamp or producer does not make another record. */
const hasNewContent = (before: HeapObject | undefined, now: HeapObject): boolean =>
  [...now.fields].some(
    ([name, value]) =>
      value !== before?.fields.get(name) &&
      !DELIVERY_FIELDS.has(name) &&
      !hasFlag(value, Flag.Counter | Flag.Volatile) &&
      nameIn(value, 'join') === undefined &&
      ![value, before?.fields.get(name)].some(isClientOrFunction),
  );

/** Whether one of the objects, or a part of one, has been assigned to since the heap was `earlier`. */
export const hasChanged = (state: State, earlier: Heap, objects: ReadonlySet<Value>): boolean =>
  [...state.heap].some(
    ([address, now]) =>
      (now.kind === 'patch' || earlier.has(address)) &&
      !state.shared.has(address) &&
      ownersOf(address).some((owner) => objects.has(owner)) &&
      hasNewContent(earlier.get(address), now),
  );
