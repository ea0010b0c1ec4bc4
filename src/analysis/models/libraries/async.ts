import type { Library } from './library.ts';

const exportsOf = (names: readonly string[]): Library['exports'] =>
  Object.fromEntries(
    names.flatMap((name) => [
      [`async:${name}`, name],
      [`async/${name}:`, name],
    ]),
  );

const TASKS = `
// The analysis calls callbacks at once, so that a task has called its own by the time it returns.
async function run(task, args) {
  const outcome = {};
  const value = await task(...args, (error, ...values) => {
    outcome.error = error;
    outcome.values = values;
  });
  if (!outcome.values) return [value];
  if (isRewordedError(outcome.error) || outcome.error) throw outcome.error;
  // Unknown code is taken to pass one value, so that the next task still finds its callback.
  return isUnknown(outcome.values.length) ? [outcome.values[0]] : outcome.values;
}
async function report(promise, callback) {
  let value;
  try {
    value = await promise;
  } catch (error) {
    await callback(error);
    return;
  }
  await callback(null, value);
}
function finish(promise, callbacks) {
  for (const callback of callbacks) return observe(report(promise, callback));
  return promise;
}
`;

/**
 * The package `async`. A task either takes a callback or returns a promise, and so does each function here.
 */
export const ASYNC: Library = {
  source: `
${TASKS}
async function repeat({ times = 5, errorFilter }, task) {
  for (let attempt = 1; ; attempt++) {
    try {
      return (await run(task, []))[0];
    } catch (error) {
      if (times !== Infinity && attempt >= times) throw error;
      if (errorFilter && !errorFilter(error)) throw error;
    }
  }
}
function retry(first, ...rest) {
  if (typeof first === 'function') return finish(repeat({}, first), rest);
  const [task, ...callbacks] = rest;
  return finish(repeat(typeof first === 'number' ? { times: first } : first, task), callbacks);
}
async function runInOrder(tasks) {
  const results = [];
  for (const task of Array.isArray(tasks) ? tasks : Object.values(tasks)) append(results, (await run(task, []))[0]);
  return results;
}
function series(tasks, ...callbacks) {
  return finish(runInOrder(tasks), callbacks);
}
async function runChained(tasks) {
  let values = [];
  for (const task of tasks) values = await run(task, values);
  return values[0];
}
function waterfall(tasks, ...callbacks) {
  return finish(runChained(tasks), callbacks);
}
async function runForEach(items, task) {
  for (const item of items) await run(task, [item]);
}
function eachSeries(items, task, ...callbacks) {
  return finish(runForEach(items, task), callbacks);
}
`,
  exports: { ...exportsOf(['retry', 'series', 'waterfall', 'eachSeries']), eachInTurn: 'eachSeries' },
};

/** Its functions that start several tasks at once. */
export const ASYNC_EACH: Library = {
  source: `
${TASKS}
function each(items, task, ...callbacks) {
  return finish(Promise.all(Array.from(items).map((item) => run(task, [item]))), callbacks);
}
function eachLimit(items, limit, task, ...callbacks) {
  return isAboveOne(asWritten(limit)) ? each(items, task, ...callbacks) : eachInTurn(items, task, ...callbacks);
}
`,
  exports: exportsOf(['each', 'eachLimit']),
  isParallel: true,
};
