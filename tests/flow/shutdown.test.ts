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
