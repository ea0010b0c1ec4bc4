/* `AsyncLocalStorage`. An asynchronous callback runs at once, so its store is a field that is set for the time of the call. */
import type { Value } from '../domain/values.js';
import { innerCall, type Invocation, type Machine, type Native } from '../engine/machine.js';
import { patch } from '../engine/objects.js';
import { escape } from '../engine/unknown-calls.js';
import { computing } from './intrinsics.js';

const STORE = '[store]';

/** Outside of a `run` that was seen, the store is unknown, but the same each time. */
const storeOf = (m: Machine, { state, receiver }: Invocation): Value =>
  state.heap.get(receiver)?.fields.get(STORE) ?? m.values.field(receiver, STORE);

const run: Native = (m, call) => {
  const { state, site, receiver } = call;
  const [store = m.values.undefined, callback = store, ...args] = call.args;
  const outer = state.heap.get(receiver);
  // Code that is not executed can get the store too.
  escape(m, state, [store], site);
  patch(state, receiver, STORE, store);
  const outcomes = m.call(m.force(state, callback), { ...innerCall(m, call, site, args), rest: call.rest });
  for (const { state: after } of outcomes)
    if (outer) after.set(receiver, outer);
    else after.remove([receiver]);
  return outcomes;
};

export const ASYNC_STORAGE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ['async_hooks:AsyncLocalStorage().run', run],
  ['async_hooks:AsyncLocalStorage().getStore', computing(storeOf)],
]);
