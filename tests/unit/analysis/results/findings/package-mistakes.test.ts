/* Whose mistake it is if the `catch` that swallows an error is in an installed package. */
import { expect, it } from 'vitest';
import {
  applicationWith,
  busWith,
  CLIENT,
  outcomeOf,
  WORK,
} from '../../../../harness/installed/small-bus.ts';

const WRAPPER = {
  'index.js': `${CLIENT}
  exports.Bus = ${busWith(`
    async runWith(work, onError) { try { await this.run(work); } catch (error) { await onError(error); } }
    async runLogged(work, logger) { try { await this.run(work); } catch (error) { logger.error(error); } }
    async runSafely(work) { try { await this.run(work); } catch (error) { await this.failed(error); } }
    failed(error) { console.error(error); }`)};
  exports.quietly = async (job) => { try { await job(); } catch (error) { console.error(error); } };`,
};

const subclassWith = (body: string): string =>
  `const bus = new (class extends kafka.Bus { async failed(error) { ${body} } })();`;

it.each([
  ['a callback that logs', `await bus.runWith(${WORK}, (error) => console.error(error));`, undefined, 4],
  ['a log function as the callback', `await bus.runWith(${WORK}, console.error);`, undefined, 4],
  [
    'a callback that recovers from one error',
    `await bus.runWith(${WORK}, (error) => error.type === 'INVALID_PRODUCER_EPOCH' ? bus.reset() : undefined);`,
    undefined,
    4,
  ],
  ['an override', `await bus.runSafely(${WORK});`, subclassWith('console.warn(error);'), 2],
  ['a helper around its transaction', `await kafka.quietly(() => bus.run(${WORK}));`, undefined, 4],
])('the project swallows the error with %s', async (_, body, head, line) => {
  expect(await outcomeOf(WRAPPER, applicationWith(body, head))).toEqual([
    `require-application-recoverable-path:${line}`,
  ]);
});

it.each([
  ['the callback recovers', `await bus.runWith(${WORK}, () => bus.reset());`, undefined],
  ['the override rethrows', `await bus.runSafely(${WORK});`, subclassWith('throw error;')],
  ["the package's own method swallows it", `await bus.runSafely(${WORK});`, undefined],
  [
    'the project only supplies a logger',
    `await bus.runLogged(${WORK}, { error: (error) => console.warn(error) });`,
    undefined,
  ],
  [
    'the package swallows it inside the helper',
    `await kafka.quietly(() => bus.runSafely(${WORK}));`,
    undefined,
  ],
])('nothing is reported if %s', async (_, body, head) => {
  expect(await outcomeOf(WRAPPER, applicationWith(body, head))).toEqual([]);
});
