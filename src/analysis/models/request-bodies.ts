/* Recognises the promise of a request's body. Waiting for it holds no other request back. */
import { reachable } from '../domain/reachability.ts';
import { fieldNameOf, isCallable, ownersOf, constantTextOf, type Value } from '../domain/values.ts';
import { isArgument } from '../engine/entry-points/invoke.ts';
import type { Invocation, Interpreter } from '../engine/interpreter.ts';

const BODY_READER = /^(?:json|text|formData|parseBody|arrayBuffer|blob|bytes|file|toArray)$/;

/** The promises that the end of a request's stream settles. */
const streamed = new WeakSet<Value>();

/** Notes the promises that a listener can settle, if the call is `request.on('end', listener)`. */
export function noteBodyListener(
  interpreter: Interpreter,
  { state, receiver, args: [event, listener] }: Invocation,
): void {
  if (constantTextOf(event) !== 'end' || !isCallable(listener) || !isArgument(receiver)) return;
  for (const value of reachable(interpreter.values, state, [listener], 'local')) {
    if (state.get(value)?.kind === 'deferred') streamed.add(value);
  }
}

/** Whether a value is one of `streamed`, `c.req.json()`, or a chunk in `for await (const chunk of req)`. */
export function isRequestBody(value: Value): boolean {
  if (value.kind !== 'term' || !isArgument(value)) return streamed.has(value);
  const method = ownersOf(value).map(fieldNameOf).find(Boolean);
  return value.op === 'element' || BODY_READER.test(method ?? '');
}
