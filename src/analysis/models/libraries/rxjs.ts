import { sameNames, type Library } from './library.ts';

const OPERATORS = {
  ...sameNames('', ['retry', 'catchError', 'map', 'tap', 'finalize', 'timeout']),
  mergeMap: 'flatMap',
  concatMap: 'flatMap',
  switchMap: 'flatMap',
};

/**
 * An observable has at most one value. `run` subscribes, and gives `{ value }`, or nothing if it completes
 * empty. A path that subscribes to a pipe with any other operator is not followed.
 */
export const RXJS: Library = {
  source: `
import { EMPTY } from 'rxjs';

// What an observable holds escapes with it.
function observable(run, held) {
  return {
    isObservable: true,
    run,
    held,
    pipe(...operators) {
      return pipe(this, ...operators);
    },
    async toPromise() {
      return (await subscribe(this))?.value;
    },
    subscribe(observer) {
      observe(notify(this, typeof observer === 'function' ? { next: observer } : observer));
      return { unsubscribe() {} };
    },
  };
}
function pipe(source, operator, ...others) {
  if (isUnknown(operator)) return observable(async () => endPath(), source);
  return operator ? pipe(operator(source), ...others) : source;
}
// The source may be a subject, which has another value for each subscription. Streams have a method of this name too.
function pipeUnknown(...operators) {
  for (const operator of operators)
    if (!isUnknown(operator) && operator.isOperator)
      return pipe(observable(async () => ({ value: await unknown() }), this), ...operators);
  return unknown(this, ...operators);
}
async function notify(source, observer) {
  let item;
  try {
    item = await subscribe(source);
  } catch (error) {
    if (observer?.error) observer.error(error);
    else unknown(error);
    return;
  }
  if (item) observer?.next?.(item.value);
  observer?.complete?.();
}
async function subscribe(input) {
  const isEmpty = input === EMPTY;
  if (!isUnknown(isEmpty) && isEmpty) return undefined;
  if (!isUnknown(input) && Array.isArray(input)) {
    for (const value of input) return { value };
    return undefined;
  }
  const value = await input;
  return !isUnknown(value) && value?.isObservable ? await value.run() : { value };
}
function from(input) {
  return observable(() => subscribe(input), input);
}
function defer(factory) {
  return observable(async () => await subscribe(factory()));
}
function of(value) {
  return observable(async () => ({ value }), value);
}
function throwError(error) {
  return observable(async () => {
    throw typeof error === 'function' ? error() : error;
  });
}
async function valueFrom(source, config) {
  const item = await subscribe(source);
  if (item) return item.value;
  if (config) return config.defaultValue;
  throw new Error('no elements in sequence');
}
function operator(run) {
  const apply = (source) => observable(() => run(source), source);
  apply.isOperator = true;
  return apply;
}
function retry(config = {}) {
  const { count = Infinity, delay } = typeof config === 'number' ? { count: config } : config;
  return operator(async (source) => {
    for (let attempt = 1; ; attempt++) {
      try {
        return await subscribe(source);
      } catch (error) {
        if (count !== Infinity && attempt > count) throw error;
        if (typeof delay === 'function' && !(await subscribe(delay(error, attempt)))) return undefined;
      }
    }
  });
}
function catchError(handler) {
  return operator(async (source) => {
    try {
      return await subscribe(source);
    } catch (error) {
      return await subscribe(handler(error, source));
    }
  });
}
function flatMap(project) {
  return operator(async (source) => {
    const item = await subscribe(source);
    return item && (await subscribe(project(item.value)));
  });
}
function map(project) {
  return flatMap((value) => of(project(value)));
}
function tap(observer) {
  const { next, error: onError } = typeof observer === 'function' ? { next: observer } : observer;
  return operator(async (source) => {
    let item;
    try {
      item = await subscribe(source);
    } catch (error) {
      onError?.(error);
      throw error;
    }
    if (item) next?.(item.value);
    return item;
  });
}
function finalize(callback) {
  return operator(async (source) => {
    try {
      return await subscribe(source);
    } finally {
      callback();
    }
  });
}
// A timeout does not cancel the operation, so it is modelled as one that succeeds too late.
function timeout(config) {
  return operator(async (source) => {
    const pending = subscribe(source);
    const item = await pending;
    if (!choose()) return item;
    giveUp(pending);
    const hasOptions = !isUnknown(config) && typeof config === 'object';
    const info = { meta: hasOptions ? (config.meta ?? null) : null, lastValue: null, seen: 0 };
    if (hasOptions && config.with) return await subscribe(config.with(info));
    throw new TimeoutError(info);
  });
}
class TimeoutError extends Error {
  constructor(info) {
    super();
    this.info = info;
    this.name = 'TimeoutError';
  }
}
function timer() {
  return of(0);
}
`,
  exports: {
    ...sameNames('rxjs:', ['from', 'defer', 'of', 'throwError', 'timer', 'TimeoutError']),
    ...Object.fromEntries(
      Object.entries(OPERATORS).flatMap(([name, model]) => [
        [`rxjs:${name}`, model],
        [`rxjs/operators:${name}`, model],
      ]),
    ),
    'unknown.pipe': 'pipeUnknown',
    'rxjs:firstValueFrom': 'valueFrom',
    'rxjs:lastValueFrom': 'valueFrom',
  },
};
