/*
 * `AsyncLocalStorage`. An asynchronous callback runs at once, so its store is a field that is set for the
 * time of the call.
 */
import type { Outcome, State } from '../domain/state.ts';
import type { Value } from '../domain/values.ts';
import { innerCall, type Invocation, type Interpreter, type Native } from '../engine/interpreter.ts';
import { patch } from '../engine/objects/objects.ts';
import { callThrough, isTransparent } from '../engine/calls/transparent-calls.ts';
import { callUnknown, escape } from '../engine/calls/unknown-calls.ts';
import { computing } from './intrinsics.ts';
import { runState } from '../engine/run-state.ts';

const STORE = '[store]';

/** Outside of a `run` that was seen, the store is unknown, but the same each time. */
const storeOf = (interpreter: Interpreter, { state, receiver }: Invocation): Value =>
  state.heap.get(receiver)?.fields.get(STORE) ?? interpreter.values.field(receiver, STORE);

/** The storages that have been given a store. */
const storagesOf = runState(() => new Set<Value>());

/** Calls `run`, and then gives the storages back the stores that they had before it. */
function restoring(state: State, storages: readonly Value[], run: () => Outcome[]): Outcome[] {
  const before = storages.map((storage) => [storage, state.heap.get(storage)] as const);
  const outcomes = run();
  for (const { state: after } of outcomes) {
    for (const [storage, outer] of before) {
      if (outer) after.set(storage, outer);
      else after.remove([storage]);
    }
  }
  return outcomes;
}

const run: Native = (interpreter, call) => {
  const { state, site, receiver } = call;
  const [store = interpreter.values.undefined, callback = store, ...args] = call.args;
  storagesOf(interpreter).add(receiver);
  // Code that is not executed can get the store too.
  escape(interpreter, state, [store], site);
  return restoring(state, [receiver], () => {
    patch(state, receiver, STORE, store);
    return interpreter.call(interpreter.force(state, callback), {
      ...innerCall(interpreter, call, site, args),
      rest: call.rest,
    });
  });
};

/** Forgets the stores of some storages, and then calls a function that has no model. */
function callWithout(
  interpreter: Interpreter,
  name: string,
  call: Invocation,
  storages: readonly Value[],
): Outcome[] {
  const callee = interpreter.values.library(name);
  call.state.remove(storages);
  return isTransparent(interpreter, callee, call, false)
    ? callThrough(interpreter, callee, call, false)
    : callUnknown(interpreter, callee, call, false);
}

const METHODS: ReadonlyMap<string, Native> = new Map([
  ['run', run],
  [
    'exit',
    (interpreter, call) => run(interpreter, { ...call, args: [interpreter.values.undefined, ...call.args] }),
  ],
  ['getStore', computing(storeOf)],
]);

/** The functions that run a callback in a context that was captured elsewhere. */
const SWITCHES_CONTEXT = /^async_hooks:(?:AsyncLocalStorage\.snapshot\(\)|AsyncResource.*\.runInAsyncScope)$/;

export function findStorageMethod(name: string): Native | undefined {
  const method = /^async_hooks:AsyncLocalStorage\(\)\.(\w+)$/.exec(name)?.[1];
  if (method !== undefined) {
    return (
      METHODS.get(method) ?? ((interpreter, call) => callWithout(interpreter, name, call, [call.receiver]))
    );
  }
  if (!SWITCHES_CONTEXT.test(name)) return undefined;
  return (interpreter, call) => {
    const storages = [...storagesOf(interpreter)];
    return restoring(call.state, storages, () => callWithout(interpreter, name, call, storages));
  };
}
