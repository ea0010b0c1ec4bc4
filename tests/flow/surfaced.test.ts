import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, itLeavesAlone, itReports } from './variations.js';

describe('what a handler does with the error', () => {
  const program = (handler = '', helpers = '', before = '', after = ''): string => `${KAFKAJS}
${helpers}
export async function run(rows, options, done) {
  ${before}
  try {
    await write(rows);
  } catch (error) {
    ${handler}
  }
  ${after}
}
`;

  itLeavesAlone(program, [
    ['options.result.error = error;'],
    ['queueMicrotask(() => { throw error; });'],
    ['process.nextTick(done, error);'],
    ['setImmediate(done.bind(null, error));'],
    ['Reflect.apply(done, null, [error]);'],
    ['options.port.postMessage({ error: String(error) });'],
    ["options.target.dispatchEvent(new CustomEvent('error', { detail: error }));"],
    ['options.res.statusCode = 500; options.res.end();'],
    ['options.ctx.status = 503;'],
    ['options.res.status(library.HttpStatus.SERVICE_UNAVAILABLE).end();'],
    ['options.ctx.throw(500);'],
    ['this.error(error, { exit: 1 });'],
    ["done(new Error('not published'));"],
    ["process.kill(process.pid, 'SIGTERM');"],
    ['process.abort();'],
    ['Deno.exit(1);'],
    ['Promise.reject(error);'],
    ['options.catalog.markFailed(error);'],
    ['options.backlog.push({ rows, error });'],
    ['options.dialog.show(error);'],
    ['stats.errors.push(error);', '', 'const stats = { errors: [] };', 'return stats;'],
    ['out = { ...out, ...library.describe(error) };', '', 'let out = {};', 'return out;'],
    ['out = { [rows.id]: error };', '', 'let out;', 'return out;'],
    ['out.set(error, rows);', '', 'const out = new Map();', 'return out;'],
    ['ok = false;', '', 'let ok = true;', 'return ok;'],
    ['out.ok = false;', '', 'const out = { ok: true };', 'return out;'],
    ['code = 1;', '', 'let code = 0;', 'process.exitCode = code;'],
    ['failure = error;', '', 'let failure;', 'library.assert.ifError(failure);'],
    ['failure = error;', '', 'let failure;', 'return () => failure;'],
    ['failure = error;', '', 'let failure;', 'return { get failure() { return failure; } };'],
    ['producer = undefined;', '', 'producer ??= make();'],
    ['void producer.disconnect();'],
    ['await Promise.allSettled([producer, options.consumer].map((c) => c.disconnect()));'],
    ['producer = await library.connect();'],
    ['await options.sql`insert into failures values (${error.message})`;'],
  ]);

  itReports('require-application-recoverable-path', program, [
    ['console.error(error instanceof Error ? error.message : String(error));'],
    ['if (options.verbose) console.error(error.stack ?? error);'],
    ['process.stderr.write(`${error}\\n`);'],
    ["options.logger[error.retriable ? 'warn' : 'error'](error);"],
    ['const { message } = error; options.log.error({ message });'],
    ['options.failures.labels(error.name).inc();'],
    ["options.logger.child({ error }).error('x');"],
    ['options.failures++;'],
    ['error.handled = true;'],
    ['(options.logger ?? console).error(error);'],
    ['say(error);', 'const say = console.error.bind(console);'],
    ['complain(error);', 'const { error: complain } = console;'],
  ]);
});

describe('a commit with a callback', () => {
  const program = (commit = '', helpers = ''): string => `${RDKAFKA}
${helpers}
export function run(rows, done, options) {
  producer.beginTransaction((b) => {
    if (b) return done(b);
    try {
      for (const r of rows) producer.produce('t', null, r);
    } catch (error) {
      return producer.abortTransaction(1, () => done(error));
    }
    ${commit}
  });
}
`;

  itLeavesAlone(program, [
    [
      `producer.commitTransaction(1, function again(error) {
        if (error?.isRetriable && options.left-- > 0) return producer.commitTransaction(1, again);
        done(error);
      });`,
    ],
    ['producer.commitTransaction(1, (...args) => done(...args));'],
    ['producer.commitTransaction(1, function () { done.apply(null, arguments); });'],
    ['producer.commitTransaction(1, (error) => done(error && new Error(error.message)));'],
    ['producer.commitTransaction(1, (error) => done?.(error ?? null));'],
    ["producer.commitTransaction(1, (error) => { if (typeof done === 'function') done(error); });"],
    ['producer.commitTransaction(1, (error) => { if (done) done(error); });'],
    ['producer.commitTransaction(1, (error) => { options.onError && options.onError(error); });'],
    [
      `producer.commitTransaction(1, (error) => {
        if (error && !options.res.headersSent) options.res.status(500).end();
      });`,
    ],
    ['producer.commitTransaction(1, _.once((error) => done(error)));'],
    [
      `producer.flush(1, (error) =>
        error ? producer.abortTransaction(1, () => done(error)) : producer.commitTransaction(1, done),
      );`,
    ],
    ['library.series([(cb) => library.save(cb), (cb) => producer.commitTransaction(1, cb)], done);'],
    ['library.later(producer.commitTransaction.bind(producer, 1, done));'],
    ['const end = producer.commitTransaction.bind(producer, 1); end(done);'],
    ['setImmediate(producer.commitTransaction.bind(producer), 1, done);'],
    [
      `library.save({
        ok: () => producer.commitTransaction(1, done),
        bad: (error) => producer.abortTransaction(1, () => done(error)),
      });`,
    ],
  ]);

  itReports('require-application-recoverable-path', program, [
    ['producer.commitTransaction(1, () => done());'],
    ['producer.commitTransaction(1, (error) => { if (error) console.error(error); done(null, true); });'],
    ['producer.commitTransaction(1, console.error);'],
    ['producer.commitTransaction(1, options.logger.error);'],
  ]);
});

describe('what only looks like a logger', () => {
  const program = (code: string): string => `${KAFKAJS}\nimport { Observable } from 'rxjs';\n${code}`;
  const observed = (handler: string): string =>
    `export const run = (m) => new Observable((o) => { write(m).then(() => o.complete(), ${handler}); });`;
  const logged = (call: string): string =>
    `export async function run(m, errorLog) { try { await write(m); } catch (error) { ${call}; } }`;

  itLeavesAlone(program, [[observed('(e) => o.error(e)')], [logged('errorLog.push({ error })')]]);
  itReports('require-application-recoverable-path', program, [
    [observed('(e) => library.error(e)')],
    [logged('errorLog.write({ error })')],
    [logged('library.metrics.push({ error })')],
  ]);
});
