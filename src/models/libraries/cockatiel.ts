import type { Library } from './library.js';

/** Breakers, bulkheads and timeouts run their function once. That they may also refuse to run it shows nothing new. */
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
function policy(execute) {
  const listen = () => ({ dispose() {} });
  return {
    execute,
    onSuccess: listen,
    onFailure: listen,
    onRetry: listen,
    onGiveUp: listen,
    onBreak: listen,
    onReset: listen,
    onHalfOpen: listen,
    onStateChange: listen,
    onTimeout: listen,
    onReject: listen,
    dangerouslyUnref() {
      return this;
    },
  };
}
function retry(errors, { maxAttempts = Infinity } = {}) {
  return policy(async (fn) => {
    for (let attempt = 0; ; attempt++) {
      try {
        return await fn({ attempt, signal: AbortSignal.prototype });
      } catch (error) {
        if (!errors.handles(error)) throw error;
        if (maxAttempts !== Infinity && attempt >= maxAttempts) throw error;
      }
    }
  });
}
function once() {
  return policy(async (fn) => await fn({ signal: AbortSignal.prototype }));
}
function fallback(errors, substitute) {
  return policy(async (fn) => {
    try {
      return await once().execute(fn);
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
  return policy((fn) => outer.execute((context) => inner.execute((own) => fn({ ...context, ...own }))));
}
`,
  exports: {
    'cockatiel:handleAll.handles': 'handlesAll',
    'cockatiel:handleWhen': 'filter',
    'cockatiel:handleType': 'handleType',
    'cockatiel:retry': 'retry',
    'cockatiel:circuitBreaker': 'once',
    'cockatiel:bulkhead': 'once',
    'cockatiel:timeout': 'once',
    'cockatiel:fallback': 'fallback',
    'cockatiel:wrap': 'wrap',
  },
};
