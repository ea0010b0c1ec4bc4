import { sameNames, type Library } from './library.ts';

/** Awaiting a `ResultAsync` awaits its field `$promise`. */
export const NEVERTHROW: Library = {
  source: `
function ok(value) {
  return {
    value,
    isOk: () => true,
    isErr: () => false,
    map: (fn) => ok(fn(value)),
    mapErr: () => ok(value),
    andThen: (fn) => fn(value),
    asyncAndThen: (fn) => fn(value),
    orElse: () => ok(value),
    match: (onOk) => onOk(value),
    unwrapOr: () => value,
  };
}
function err(error) {
  return {
    error,
    isOk: () => false,
    isErr: () => true,
    map: () => err(error),
    mapErr: (fn) => err(fn(error)),
    andThen: () => err(error),
    asyncAndThen: () => errAsync(error),
    orElse: (fn) => fn(error),
    match: (onOk, onErr) => onErr(error),
    unwrapOr: (substitute) => substitute,
  };
}
function ResultAsync(promise) {
  const next = (fn) => ResultAsync(promise.then(fn));
  return {
    $promise: promise,
    then: (onFulfilled, onRejected) => promise.then(onFulfilled, onRejected),
    map: (fn) => next(async (result) => (result.isOk() ? ok(await fn(result.value)) : result)),
    mapErr: (fn) => next(async (result) => (result.isOk() ? result : err(await fn(result.error)))),
    andThen: (fn) => next((result) => result.andThen(fn)),
    orElse: (fn) => next((result) => result.orElse(fn)),
    match: (onOk, onErr) => promise.then((result) => result.match(onOk, onErr)),
    unwrapOr: (substitute) => promise.then((result) => result.unwrapOr(substitute)),
  };
}
function okAsync(value) {
  return ResultAsync(Promise.resolve(ok(value)));
}
function errAsync(error) {
  return ResultAsync(Promise.resolve(err(error)));
}
function fromPromise(promise, toError) {
  return ResultAsync(promise.then(ok, (error) => err(toError(error))));
}
`,
  exports: {
    ...sameNames('neverthrow:', ['ok', 'err', 'okAsync', 'errAsync', 'fromPromise', 'ResultAsync']),
    'neverthrow:ResultAsync.fromPromise': 'fromPromise',
  },
};
