import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

const RULE = 'require-application-recoverable-path';

const program = (handler: string, top = '', local = ''): string => `${KAFKAJS}
  ${top};
  export async function run(m, controller, session) {
    ${local};
    try {
      await write(m);
    } catch (e) {
      console.error(e);
      ${handler};
    }
  }`;

describe('a handler that aborts an AbortController', () => {
  itLeavesAlone(program, [
    [`controller.abort()`],
    [`stop.abort()`, `export const stop = new AbortController()`],
  ]);

  itReports(RULE, program, [
    [`session.abort()`],
    [`requestController.abort()`, ``, `const requestController = new AbortController()`],
  ]);
});

describe('a handler that runs a list of cleanups', () => {
  const filled = (cleanup: string): string =>
    `const cleanups = []; export function start() { cleanups.push(() => ${cleanup}); }`;
  const ways = [
    `for (const cleanup of cleanups.reverse()) await cleanup()`,
    `await Promise.all(cleanups.map((cleanup) => cleanup()))`,
  ];

  itLeavesAlone(
    program,
    ways.map((way) => [way, filled('producer.disconnect()')]),
  );
  itReports(
    RULE,
    program,
    ways.map((way) => [way, filled('library.files.remove()')]),
  );
});

describe('a handler that leaves it to a framework to end the work', () => {
  const program = (handler: string, behind = ''): string => `${KAFKAJS}
    export async function run(m, { broker, cluster, ctx, db }) {
      const failed = [];
      let ok = true;
      try { await write(m); } catch (error) { console.error(error); ${handler} }
      ${behind}
    }`;

  itLeavesAlone(program, [
    [`broker.fatal('not written', error);`],
    ['cluster.worker.disconnect();'],
    ['ok = false;', 'ctx.assert(ok, 503);'],
    ['failed.push({ itemIdentifier: m.id });', 'return { batchItemFailures: failed };'],
  ]);
  itReports('require-application-recoverable-path', program, [
    [`broker.logger.fatal('not written', error);`],
    ['db.disconnect();'],
    ['failed.push(m.id);', 'console.info(failed);'],
  ]);
});
