/* Promises and timers. */
import { heapObject } from '../domain/heap.js';
import { reachable } from '../domain/reachability.js';
import { returning, throwing, type Outcome } from '../domain/state.js';
import { isFunction, type Value } from '../domain/values.js';
import { allocate } from '../engine/collections.js';
import { caughtErrors, onThrow } from '../engine/error-flow.js';
import type { Invocation, Machine, Native } from '../engine/machine.js';
import { awaitValue, observe, toPromise } from '../engine/promises.js';
import { forgetAssignedFlags } from '../engine/shared-state.js';
import { callUnknown, escape, isRelevant } from '../engine/unknown-calls.js';

export const PROMISE_SOURCE = `
async function then(onFulfilled, onRejected) {
  let value;
  try {
    value = await this;
  } catch (error) {
    if (!isGiven(onRejected)) throw error;
    return await onRejected(error);
  }
  return isGiven(onFulfilled) ? await onFulfilled(value) : value;
}
function onRejection(onRejected) {
  return then.call(this, undefined, onRejected);
}
async function onSettlement(callback) {
  try {
    return await this;
  } finally {
    await callback();
  }
}
async function all(promises) {
  const values = [];
  let failure;
  for (const promise of promises) {
    try {
      values.push(await promise);
    } catch (reason) {
      failure ??= { reason };
    }
  }
  if (failure) throw failure.reason;
  return values;
}
async function allSettled(promises) {
  const results = [];
  for (const promise of promises) {
    try {
      append(results, { status: 'fulfilled', value: await promise });
    } catch (reason) {
      append(results, { status: 'rejected', reason });
    }
  }
  return results;
}
async function race(promises) {
  let first;
  for (const promise of promises) {
    observe(promise);
    if (!first || choose()) first = { promise };
  }
  return await first.promise;
}
function promisify(fn) {
  return function (...args) {
    return new Promise((resolve, reject) => fn.call(this, ...args, (error, value) => (error ? reject(error) : resolve(value))));
  };
}
function promisified(fn, ...args) {
  return promisify(fn)(...args);
}
function withResolvers() {
  let resolve, reject;
  const promise = new Promise((a, b) => ([resolve, reject] = [a, b]));
  return { promise, resolve, reject };
}
async function sleep() {}
`;

export const PROMISE_MODELS: Readonly<Record<string, string>> = {
  'unknown.then': 'then',
  'unknown.catch': 'onRejection',
  'unknown.finally': 'onSettlement',
  'Promise.all': 'all',
  'Promise.allSettled': 'allSettled',
  'Promise.race': 'race',
  'Promise.any': 'race',
  'Promise.withResolvers': 'withResolvers',
  'util:promisify': 'promisify',
  'bluebird:promisify': 'promisify',
  promisified: 'promisified',
  'timers/promises:setTimeout': 'sleep',
  'timers/promises:setImmediate': 'sleep',
};

/** `new Promise(executor)` gives a settled promise if the executor settles it, and otherwise a deferred object. */
const construct: Native = (m, call) => {
  const { values } = m;
  const { state, site } = call;
  const deferred = allocate(m, state, site, heapObject('deferred'));
  const args = ['resolve', 'reject'].map((name) =>
    values.bound(values.library(`deferred.${name}`), deferred),
  );
  const before = state.last;
  state.last = undefined;
  const inner = {
    ...call,
    site: site.child(construct, site.at),
    code: undefined,
    isNew: false,
    receiver: values.undefined,
    args,
  };
  return m.call(call.args[0] ?? values.undefined, inner).map((outcome) => {
    const { state: after, isThrow } = outcome;
    const object = after.get(deferred) ?? heapObject('deferred');
    const settlement = object.items[0];
    const operation = observe(after, deferred) ?? after.last;
    after.last = before;
    if (settlement || isThrow)
      return returning(
        after,
        toPromise(m, settlement ? returning(after, settlement) : outcome, site, operation),
      );
    const [executor] = call.args;
    const canReject =
      operation !== undefined || executor?.kind !== 'closure' || executor.fn.parameters.length !== 1;
    after.set(deferred, { ...object, isOpen: operation !== undefined, isExact: !canReject });
    return returning(after, deferred);
  });
};

const settle =
  (isRejected: boolean): Native =>
  (m, { state, site, receiver, args: [value = m.values.undefined] }) => {
    const object = state.get(receiver);
    // One that another entry point has made is awaited there.
    if (!object || state.shared.has(receiver)) escape(m, state, [value], site);
    else if (object.items.length === 0) {
      if (isRejected) onThrow(m, state, value, site);
      state.set(receiver, {
        ...object,
        items: [isRejected || value.kind !== 'promise' ? m.values.settled(site, isRejected, value) : value],
      });
      // Whoever awaits the deferred promise waits for the chain that settles it.
      const call = observe(state, value) ?? state.last;
      if (call) state.pending = [...state.pending, { promise: receiver, site, call }];
      state.last = undefined;
    }
    return [returning(state, m.values.undefined)];
  };

const settled =
  (isRejected: boolean): Native =>
  (m, { state, site, args: [value = m.values.undefined] }) => {
    if (isRejected) onThrow(m, state, value, site);
    else if (value.kind === 'term' && value.op === 'call') return [returning(state, value)];
    return [
      returning(
        state,
        toPromise(m, isRejected ? throwing(state, value) : returning(state, value), site, undefined),
      ),
    ];
  };

/** Calls a function whose result nobody takes. A path on which it throws ends the process. */
export function callDetached(
  m: Machine,
  callback: Value,
  call: Invocation,
  args: readonly Value[],
  rest?: Value,
): Outcome[] {
  const site = call.site.child(callback, callback.kind === 'closure' ? callback.fn.at : call.site.at);
  const inner = {
    ...call,
    site,
    code: undefined,
    isNew: false,
    isInTry: false,
    receiver: m.values.undefined,
    args,
    rest,
  };
  call.state.unfinished = undefined;
  return m.call(callback, inner).filter(({ state, value, isThrow }) => {
    if (isThrow && m.entry) m.host.exit({ state, kind: 'throw', value, entry: m.entry, site });
    return !isThrow;
  });
}

/** Registers a function that an event or a timer calls later. In the middle of a transaction it also runs on a side path. */
export function register(m: Machine, callback: Value, call: Invocation): void {
  const { state, site } = call;
  forgetAssignedFlags(m, state, callback);
  if (!state.isBusy || !isFunction(callback) || !isRelevant(m, callback)) {
    m.expose(state, callback, 'detached');
    return;
  }
  const side = state.fork();
  side.pending = [];
  for (const { state: after, value } of callDetached(
    m,
    callback,
    { ...call, state: side },
    [],
    m.values.term('arguments', [], { site, isRoot: true }),
  ))
    if (m.entry) m.host.exit({ state: after, kind: 'side', value, entry: m.entry, site });
  const held = reachable(m.values, state, [callback], 'all');
  for (const session of state.sessions)
    if (held.has(session.handle) || session.handle === session.producer)
      state.putSession({ ...session, isEscaped: true });
}

/** A timer that is set after an error calls its function at once, so that a retry by timer is recursion. */
const timer: Native = (m, call) => {
  const [callback = m.values.undefined, ...args] = call.args;
  const handle = m.values.library('timers:Timeout()');
  if (caughtErrors(call.state) !== 0)
    return callDetached(
      m,
      callback,
      call,
      call.code?.path.at(-1) === 'setTimeout' ? args.slice(1) : args,
    ).map(({ state }) => returning(state, handle));
  register(m, callback, call);
  return [returning(call.state, handle)];
};

/** The listeners of an event are unknown code. */
const emit: Native = (m, call) =>
  callUnknown(m, m.values.term('listeners'), { ...call, receiver: m.values.undefined }, true);

const listen: Native = (m, call) => {
  for (const arg of call.args) if (isFunction(arg)) register(m, arg, call);
  return [returning(call.state, call.receiver)];
};

export const PROMISE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ['Promise', construct],
  ['unknown.emit', emit],
  ['inherited.emit', emit],
  ['bluebird:', construct],
  ['deferred.resolve', settle(false)],
  ['deferred.reject', settle(true)],
  ['Promise.resolve', settled(false)],
  ['Promise.reject', settled(true)],
  [
    'observe',
    (m, call) =>
      awaitValue(m, call.state, call.args[0] ?? m.values.undefined, call)
        .slice(0, 1)
        .map(({ state }) => returning(state, m.values.undefined)),
  ],
  ...[
    'setTimeout',
    'setInterval',
    'setImmediate',
    'timers:setTimeout',
    'timers:setInterval',
    'timers:setImmediate',
    'queueMicrotask',
    'process.nextTick',
  ].map((name) => [name, timer] as const),
  ...['on', 'once', 'addListener', 'addEventListener'].flatMap((name) => [
    [`unknown.${name}`, listen] as const,
    [`inherited.${name}`, listen] as const,
  ]),
]);
