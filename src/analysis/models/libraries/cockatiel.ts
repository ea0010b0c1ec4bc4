import type { Library } from './library.ts';

/**
 * Breakers, bulkheads and timeouts run their function once. That they may also refuse to run it shows nothing
 * new. An aggressive timeout rejects while the function goes on, as p-timeout does.
 */
export const COCKATIEL: Library = {
  source: `
function filter(handles) {
  return {
    handles,
    orWhen: (test) => filter((error) => handles(error) || test(error)),
    orType: (type, test) => filter((error) => handles(error) || handleType(type, test).handles(error)),
  };
}
function handleType(type, test) {
  return filter((error) => error instanceof type && (!test || test(error)));
}
function handlesAll() {
  return true;
}
// The list is never empty, because other code is taken to add to an empty one.
function event() {
  const listeners = [() => {}];
  return {
    listen(listener) {
      append(listeners, listener);
      return { dispose() {} };
    },
    emit(data) {
      for (const listener of listeners) listener(data);
    },
  };
}
// The other events, such as onBreak, are unknown methods.
function policy(run) {
  const [success, failure] = [event(), event()];
  async function attempt(fn, context) {
    let value;
    try {
      value = await fn({ ...context, signal: AbortSignal.prototype });
    } catch (error) {
      failure.emit({ reason: { error } });
      throw error;
    }
    success.emit({});
    return value;
  }
  return {
    execute: (fn) => run(fn, attempt),
    onSuccess: success.listen,
    onFailure: failure.listen,
    dangerouslyUnref() {
      return this;
    },
  };
}
function retry(errors, { maxAttempts = Infinity } = {}) {
  const [retrying, givingUp] = [event(), event()];
  const retrier = policy(async (fn, call) => {
    for (let attempt = 0; ; attempt++) {
      try {
        return await call(fn, { attempt });
      } catch (error) {
        if (!errors.handles(error)) throw error;
        if (maxAttempts !== Infinity && attempt >= maxAttempts) {
          givingUp.emit({ error });
          throw error;
        }
        retrying.emit({ error, attempt });
      }
    }
  });
  return { ...retrier, onRetry: retrying.listen, onGiveUp: givingUp.listen };
}
function once() {
  return policy((fn, call) => call(fn, {}));
}
class TaskCancelledError extends Error {
  isTaskCancelledError = true;
}
function isTaskCancelledError(error) {
  return error instanceof TaskCancelledError;
}
function isAggressive(strategy) {
  if (!isUnknown(strategy)) return strategy === 'aggressive';
  return exportNameOf(strategy) === 'cockatiel:TimeoutStrategy.Aggressive';
}
function timeout(duration, options) {
  if (!isAggressive(options) && !isAggressive(options?.strategy)) return once();
  return policy((fn, call) => call((context) => pTimeout(fn(context), { fallback: cancel }), {}));
}
function cancel() {
  throw new TaskCancelledError();
}
function fallback(errors, substitute) {
  return policy(async (fn, call) => {
    try {
      return await call(fn, {});
    } catch (error) {
      if (!errors.handles(error)) throw error;
      return typeof substitute === 'function' ? substitute() : substitute;
    }
  });
}
function wrap(outer, next, ...others) {
  if (isUnknown(next)) return unknown(outer, next);
  if (!next) return outer;
  const inner = wrap(next, ...others);
  const both = policy((fn) => outer.execute((context) => inner.execute((own) => fn({ ...context, ...own }))));
  return { ...both, onSuccess: outer.onSuccess, onFailure: outer.onFailure };
}
`,
  exports: {
    'cockatiel:handleAll.handles': 'handlesAll',
    'cockatiel:handleWhen': 'filter',
    'cockatiel:handleType': 'handleType',
    'cockatiel:retry': 'retry',
    'cockatiel:circuitBreaker': 'once',
    'cockatiel:bulkhead': 'once',
    'cockatiel:timeout': 'timeout',
    'cockatiel:TaskCancelledError': 'TaskCancelledError',
    'cockatiel:isTaskCancelledError': 'isTaskCancelledError',
    'cockatiel:fallback': 'fallback',
    'cockatiel:wrap': 'wrap',
  },
};
