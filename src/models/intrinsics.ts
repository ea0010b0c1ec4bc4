/* The functions that models written in JavaScript call for what JavaScript cannot say. */
import { digest, isTracked, reachable } from '../domain/reachability.js';
import { returning } from '../domain/state.js';
import { isNullish, rootsOf, type Value } from '../domain/values.js';
import { append } from '../engine/collections.js';
import type { Invocation, Machine, Native } from '../engine/machine.js';
import { callUnknown, isRelevant } from '../engine/unknown-calls.js';

/** A native that has one result. */
export const computing =
  (compute: (m: Machine, call: Invocation, first: Value, second: Value) => Value): Native =>
  (m, call) => {
    const [first = m.values.undefined, second = m.values.undefined] = call.args;
    return [returning(call.state, compute(m, call, first, second))];
  };

export const INTRINSICS: ReadonlyMap<string, Native> = new Map<string, Native>([
  // Either boolean.
  [
    'choose',
    (m, { state }) => [
      returning(state.fork(), m.values.constant(true)),
      returning(state, m.values.constant(false)),
    ],
  ],
  // Whether an optional argument is there. An unknown value is.
  ['isGiven', computing((m, _, value) => m.values.constant(!isNullish(value)))],
  // A call of unknown code with these arguments.
  ['unknown', (m, call) => callUnknown(m, m.values.term('unknown'), call, true)],
  // The position of an element: it changes whenever the element does.
  [
    'indexOf',
    computing((m, { state }, item) => m.values.term('position', rootsOf(digest(m.values, state, item)))),
  ],
  // `list.push(value)` by a library, which does not count as the user storing an error.
  [
    'append',
    computing((_, { state }, list, value) => {
      const object = state.get(list);
      if (object) state.set(list, append(object, value));
      return list;
    }),
  ],
  // A list that may be empty if `source` may be.
  [
    'sizedLike',
    computing((_, { state }, list, source) => {
      const object = state.get(list);
      const original = state.get(source);
      if (object && original?.isExact !== true)
        state.set(list, { ...object, isExact: false, isNonEmpty: original?.isNonEmpty ?? false });
      return list;
    }),
  ],
  // Whether neither a collection nor a callback has anything to do with errors or transactions.
  [
    'isPlain',
    computing((m, { state }, items, callback) => {
      const isPlain =
        items.taint === 0 &&
        !isRelevant(m, callback) &&
        ![...reachable(m.values, state, [items, callback], 'all')].some(
          (part) => part.kind !== 'closure' && isTracked(part),
        );
      return m.values.constant(isPlain && items.kind === 'term');
    }),
  ],
]);
