/*
 * A library's wrapper around a route, a middleware or a plugin, such as `asyncHandler(route)` or
 * `createMiddleware(guard)`. If a server gets its result, the wrapper is assumed to call the function.
 */
import type { State } from '../../domain/state.ts';
import { isCallable, libraryNameOf, untyped, type Value } from '../../domain/values.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { publish } from '../shared-state.ts';
import { runState } from '../run-state.ts';

/** Middleware whose callback computes its options or its output, as in `cors(optionsFor)`. */
const TAKES_OPTIONS = /^(?:cors|morgan|koa-logger|hono\/logger):/;

/** The library name of what a package's own function returns, such as `express-async-handler:()`. */
const RESULT_OF_EXPORT = /^[^()]*:[^()]*\(\)$/;

/** For the result of each wrapper, the value that it has wrapped. */
const wrapped = runState(() => new Map<Value, Value>());

/** Records the result of an unknown call, if that may wrap its first argument. */
export function noteWrapper(
  interpreter: Interpreter,
  state: State,
  result: Value,
  { args: [inner], code }: Invocation,
): void {
  if (!inner || state.hasTransactionOrError || code?.isAwaited || code?.isDiscarded) return;
  // A method of an object, such as `body('id').custom(check)`, takes a callback for its own purposes.
  if (!RESULT_OF_EXPORT.test(libraryNameOf(result) ?? '')) return;
  if (TAKES_OPTIONS.test(libraryNameOf(result) ?? '')) return;
  if (!isCallable(inner) && !interpreter.isLazy(inner) && !wrapped(interpreter).has(inner)) return;
  // A wrapper must not come to contain itself, or `wrappersIn` would not end.
  if (!wrappersIn(interpreter, inner).includes(result)) wrapped(interpreter).set(result, inner);
  if (interpreter.isValuesOnly) publish(interpreter, state, [inner]);
}

/** The results of the wrappers that a value consists of, outermost first. */
export function wrappersIn(interpreter: Interpreter, value: Value): Value[] {
  const inner = wrapped(interpreter).get(untyped(value));
  return inner ? [untyped(value), ...wrappersIn(interpreter, inner)] : [];
}

/** The function inside a value's wrappers, or else the value itself. */
export function unwrap(interpreter: Interpreter, value: Value): Value {
  const innermost = wrappersIn(interpreter, value).at(-1);
  return (innermost && wrapped(interpreter).get(innermost)) ?? value;
}
