/*
 * `AsyncLocalStorage`. An asynchronous callback runs at once, so its store is a field that is set for the
 * time of the call.
 */
import { oncePer } from '../../support/memoize.js';
import type { Outcome, State } from '../domain/state.js';
import type { Value } from '../domain/values.js';
import { innerCall, type Invocation, type Machine, type Native } from '../engine/machine.js';
import { patch } from '../engine/objects.js';
import { callThrough, callUnknown, escape, isTransparent } from '../engine/calls/unknown-calls.js';
import { computing } from './intrinsics.js';

const STORE = '[store]';

/** Outside of a `run` that was seen, the store is unknown, but the same each time. */
const storeOf = (m: Machine, { state, receiver }: Invocation): Value =>
  state.heap.get(receiver)?.fields.get(STORE) ?? m.values.field(receiver, STORE);

/** The storages that have been given a store. */
const storagesOf = oncePer<Machine, [], Set<Value>>(() => new Set());

/** Runs code after which some storages have the stores that they had before. */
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

const run: Native = (m, call) => {
  const { state, site, receiver } = call;
  const [store = m.values.undefined, callback = store, ...args] = call.args;
  storagesOf(m).add(receiver);
  // Code that is not executed can get the store too.
  escape(m, state, [store], site);
  return restoring(state, [receiver], () => {
    patch(state, receiver, STORE, store);
    return m.call(m.force(state, callback), { ...innerCall(m, call, site, args), rest: call.rest });
  });
};

/** Calls a function without a model, from which on the stores of some storages are unknown. */
function callWithout(m: Machine, name: string, call: Invocation, storages: readonly Value[]): Outcome[] {
  const callee = m.values.library(name);
  call.state.remove(storages);
  return isTransparent(m, callee, call, false)
    ? callThrough(m, callee, call, false)
    : callUnknown(m, callee, call, false);
}

const METHODS: ReadonlyMap<string, Native> = new Map([
  ['run', run],
  ['exit', (m, call) => run(m, { ...call, args: [m.values.undefined, ...call.args] })],
  ['getStore', computing(storeOf)],
]);

/** The functions that run a callback in a context that was captured elsewhere. */
const SWITCHES_CONTEXT = /^async_hooks:(?:AsyncLocalStorage\.snapshot\(\)|AsyncResource.*\.runInAsyncScope)$/;

export function findStorageMethod(name: string): Native | undefined {
  const method = /^async_hooks:AsyncLocalStorage\(\)\.(\w+)$/.exec(name)?.[1];
  if (method !== undefined) {
    return METHODS.get(method) ?? ((m, call) => callWithout(m, name, call, [call.receiver]));
  }
  if (!SWITCHES_CONTEXT.test(name)) return undefined;
  return (m, call) => {
    const storages = [...storagesOf(m)];
    return restoring(call.state, storages, () => callWithout(m, name, call, storages));
  };
}
