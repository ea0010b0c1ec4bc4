/* Promises. */
import { DoubtReason } from '../domain/doubts.ts';
import { heapObject, withField } from '../domain/heap.ts';
import { encloses, entrySiteOf } from '../domain/sites.ts';
import { returning, throwing } from '../domain/state.ts';
import type { Value } from '../domain/values.ts';
import { isMadeByHandler } from '../engine/calls/observers.ts';
import { allocate } from '../engine/collections/collections.ts';
import { doubt, errorsIn, onThrow } from '../engine/errors/error-flow.ts';
import { innerCall, type Interpreter, type Invocation, type Native } from '../engine/interpreter.ts';
import { assumeExit } from '../engine/errors/process-exit.ts';
import { awaitValue, observe, ONLY_REJECTS, settleChains, toPromise } from '../engine/promises.ts';
import { noteEffect } from '../engine/errors/reactions.ts';
import { behaviourOf } from '../engine/entry-points/entry-kinds.ts';
import { escape } from '../engine/calls/unknown-calls.ts';
import { instructionsOf } from '../ir/uses.ts';
import { isModelCode } from '../project/project.ts';
import { computing } from './intrinsics.ts';
import { RACE_NATIVES } from './races.ts';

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
      append(values, await waitedFor(promise));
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
      append(results, { status: 'fulfilled', value: await waitedFor(promise) });
    } catch (reason) {
      append(results, { status: 'rejected', reason });
    }
  }
  return results;
}
async function race(promises) {
  let first;
  for (const promise of promises) {
    observe(waitedFor(promise));
    // An operation that fails after it has lost looks the same as one that succeeds.
    if (!first || hasFailed(promise) || (!hasFailed(first.promise) && choose())) first = { promise };
  }
  return finishRace(promises, first.promise);
}
async function any(promises) {
  let first;
  for (const promise of promises) {
    observe(waitedFor(promise));
    if (!first || choose()) first = { promise };
  }
  return await first.promise;
}
async function attempt(fn, ...args) {
  return fn(...args);
}
function promisify(fn) {
  return function (...args) {
    return new Promise((resolve, reject) => fn.call(this, ...args, (error, value) => (error ? reject(error) : resolve(value))));
  };
}
function promisified(fn, ...args) {
  return promisify(fn)(...args);
}
function callOnce(fn) {
  let isCalled = false;
  let result;
  return (...args) => {
    if (isCalled) return result;
    isCalled = true;
    return (result = fn(...args));
  };
}
function withResolvers() {
  let resolve, reject;
  const promise = new Promise((a, b) => ([resolve, reject] = [a, b]));
  return { promise, resolve, reject };
}
async function sleep(delay, value) {
  startTimer();
  return value;
}
async function immediate(value) {
  return value;
}
`;

export const PROMISE_MODELS: Readonly<Record<string, string>> = {
  'unknown.then': 'then',
  'unknown.catch': 'onRejection',
  'unknown.finally': 'onSettlement',
  'Promise.all': 'all',
  'Promise.allSettled': 'allSettled',
  'Promise.race': 'race',
  'Promise.any': 'any',
  'Promise.try': 'attempt',
  'Promise.withResolvers': 'withResolvers',
  'util:promisify': 'promisify',
  'bluebird:promisify': 'promisify',
  callOnce: 'callOnce',
  promisified: 'promisified',
  sleep: 'sleep',
  ...Object.fromEntries(
    ['timers/promises:', 'timers:promises.'].flatMap((module) => [
      [`${module}setTimeout`, 'sleep'],
      [`${module}scheduler.wait`, 'sleep'],
      [`${module}setImmediate`, 'immediate'],
      [`${module}scheduler.yield`, 'immediate'],
    ]),
  ),
};

/**
 * Whether an executor takes `reject` and never uses `resolve`, as in
 * `(_, reject) => setTimeout(reject, 2000)`.
 */
function onlyRejects({ project }: Interpreter, executor: Value | undefined): boolean {
  if (executor?.kind !== 'closure' || executor.fn.parameterNames.length !== 2) return false;
  const { at, parameterNames } = executor.fn;
  const code = project.moduleOf(at.file)?.functions.filter((fn) => encloses(at, fn.at));
  return (
    code !== undefined &&
    !instructionsOf(code, 'read').some(({ variable }) => variable.name === parameterNames[0])
  );
}

/**
 * `new Promise(executor)` gives a settled promise if the executor settles it, and otherwise a deferred
 * object.
 */
const construct: Native = (interpreter, call) => {
  const { values } = interpreter;
  const { state, site } = call;
  const deferred = allocate(interpreter, state, site, heapObject('deferred'));
  const args = ['resolve', 'reject'].map((name) =>
    values.bound(values.library(`deferred.${name}`), deferred),
  );
  const lastBeforeExecutor = state.last;
  state.last = undefined;
  const inner = innerCall(interpreter, call, site.child(construct, site.at), args);
  return interpreter.call(call.args[0] ?? values.undefined, inner).flatMap((outcome) => {
    const { state: after, isThrow } = outcome;
    const object = after.get(deferred) ?? heapObject('deferred');
    const settlement = object.items[0];
    const operation = observe(after, deferred) ?? after.last;
    after.last = lastBeforeExecutor;
    if (settlement || isThrow) {
      return returning(
        after,
        toPromise(interpreter, settlement ? returning(after, settlement) : outcome, site, operation),
      );
    }

    const [executor] = call.args;
    // `await new Promise(() => {})` in a handler waits for an exit that a timer or a listener will make.
    const cannotSettle =
      executor?.kind === 'closure' &&
      executor.fn.parameters.length === 0 &&
      executor.fn.restIndex === undefined;
    if (cannotSettle && !isModelCode(site.at) && isMadeByHandler(after, site)) {
      return assumeExit(interpreter, { state: after, site });
    }

    // An executor that takes only `resolve` cannot reject, unless it has started an operation.
    const canReject =
      operation !== undefined || executor?.kind !== 'closure' || executor.fn.parameters.length !== 1;
    // On a deferred promise, `isOpen` says that it waits for an operation, and `isExact` that it cannot
    // reject.
    const unsettled = { ...object, isOpen: operation !== undefined, isExact: !canReject };
    after.set(
      deferred,
      onlyRejects(interpreter, executor)
        ? withField(unsettled, ONLY_REJECTS, values.constant(true))
        : unsettled,
    );
    return returning(after, deferred);
  });
};

/** The code that awaits a long-lived promise, such as `crashed`. Like a listener, it is not executed. */
export const waitersOf = ({ values }: Interpreter): Value => values.term('unknown', [], { name: 'waiters' });

/** Settles a promise that another entry point has made, and that is awaited there. */
function settleShared(interpreter: Interpreter, call: Invocation, isRejected: boolean, value: Value): void {
  const { state, site, receiver } = call;
  escape(interpreter, state, [value], site);
  const outlivesCalls = receiver.kind === 'object' && entrySiteOf(receiver.site) !== entrySiteOf(site);
  if (outlivesCalls && behaviourOf(interpreter.entry).repeats) {
    const args = [interpreter.values.constant(isRejected), value];
    noteEffect(interpreter, state, 'call', site, args, waitersOf(interpreter));
  }
}

/** The `resolve` or `reject` that an executor gets. Its receiver is the deferred promise. */
const settle =
  (isRejected: boolean): Native =>
  (interpreter, call) => {
    const { state, site, receiver } = call;
    const [value = interpreter.values.undefined] = call.args;
    const object = state.get(receiver);
    if (!object || state.shared.has(receiver)) {
      settleShared(interpreter, call, isRejected, value);
    } else if (object.items.length === 0) {
      if (isRejected) onThrow(interpreter, state, value, site);
      const adoptsPromise = !isRejected && value.kind === 'promise';
      const settlement = adoptsPromise ? value : interpreter.values.settled(site, isRejected, value);
      state.set(receiver, { ...object, items: [settlement] });
      // Awaiting the deferred promise also awaits the chain that settles it.
      const operation = observe(state, value) ?? state.last;
      if (operation) state.pending = [...state.pending, { promise: receiver, site, call: operation }];
      state.last = undefined;
    } else if (isRejected) {
      // It is already settled, but the rejection may really have come first: interleavings are not modelled.
      doubt(state, errorsIn(interpreter, state, [value]), site, DoubtReason.Progress);
    }
    return [returning(state, interpreter.values.undefined)];
  };

const settled = (isRejected: boolean): Native =>
  computing((interpreter, { state, site }, value) => {
    // `Promise.resolve(unknownCall())` gives its argument, which may already be a promise.
    if (isRejected) onThrow(interpreter, state, value, site);
    else if (value.kind === 'term' && value.op === 'call') return value;
    return toPromise(
      interpreter,
      isRejected ? throwing(state, value) : returning(state, value),
      site,
      undefined,
    );
  });

export const PROMISE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ...RACE_NATIVES,
  ['Promise', construct],
  ['bluebird:', construct],
  ['deferred.resolve', settle(false)],
  ['deferred.reject', settle(true)],
  ['Promise.resolve', settled(false)],
  ['Promise.reject', settled(true)],
  // A combinator waits for a promise on the user's behalf, while `then` only makes another chain.
  [
    'waitedFor',
    computing((interpreter, { state }, promise) => {
      settleChains(interpreter, state, promise);
      return promise;
    }),
  ],
  [
    'observe',
    // Marks a promise as awaited, without throwing. Only the winner of a race is really awaited, so on a path
    // without errors, the error of a timer that can only reject is dropped.
    (interpreter, call) => {
      const [promise = interpreter.values.undefined] = call.args;
      const { errors } = call.state;
      return awaitValue(interpreter, call.state, promise, call)
        .slice(0, 1)
        .map(({ state }) => {
          if (errors.length === 0) state.errors = errors;
          return returning(state, interpreter.values.undefined);
        });
    },
  ],
]);
