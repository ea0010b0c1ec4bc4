/*
 * A library's wrapper around a route, a middleware or a plugin, such as `asyncHandler(route)` or
 * `createMiddleware(guard)`. If a server gets its result, the wrapper is assumed to call the function.
 */
import { oncePer } from '../../../support/memoize.js';
import type { State } from '../../domain/state.js';
import { isFunction, libraryNameOf, untyped, type Value } from '../../domain/values.js';
import type { Invocation, Machine } from '../machine.js';
import { publish } from '../shared-state.js';

/** Middleware whose callback computes its options or its output, as in `cors(optionsFor)`. */
const TAKES_OPTIONS = /^(?:cors|morgan|koa-logger|hono\/logger):/;

const wrapped = oncePer<Machine, [], Map<Value, Value>>(() => new Map());

/** Records the result of an unknown call, if that may wrap its first argument. */
export function noteWrapper(
  m: Machine,
  state: State,
  result: Value,
  { args: [inner], code }: Invocation,
): void {
  if (!inner || state.isBusy || code?.isAwaited || code?.isDiscarded) return;
  // A method of an object, such as `body('id').custom(check)`, takes a callback for its own purposes.
  if (!/^[^()]*:[^()]*\(\)$/.test(libraryNameOf(result) ?? '')) return;
  if (TAKES_OPTIONS.test(libraryNameOf(result) ?? '')) return;
  if (!isFunction(inner) && !m.isLazy(inner) && !wrapped(m).has(inner)) return;
  if (!wrappersIn(m, inner).includes(result)) wrapped(m).set(result, inner);
  if (m.isMuted) publish(m, state, [inner]);
}

/** The results of the wrappers that a value consists of, outermost first. */
export function wrappersIn(m: Machine, value: Value): Value[] {
  const inner = wrapped(m).get(untyped(value));
  return inner ? [untyped(value), ...wrappersIn(m, inner)] : [];
}

/** The function inside a value's wrappers, or else the value itself. */
export function unwrap(m: Machine, value: Value): Value {
  const innermost = wrappersIn(m, value).at(-1);
  return (innermost && wrapped(m).get(innermost)) ?? value;
}
