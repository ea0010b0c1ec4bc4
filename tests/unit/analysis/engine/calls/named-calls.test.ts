/* An unknown call that is a handler's only effect is judged by its name. */
import { expect, it } from 'vitest';
import { SWALLOWED } from '../../../../harness/main-rules.ts';
import { transaction } from '../../../../harness/twins.ts';
import { checked, KAFKAJS } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';

async function verdictOn(handler: string, settings = {}) {
  const folder = project({
    'reporter.ts': 'export class Crashes { report(error) { console.error(error); process.exit(1); } }',
    'app.ts': `${KAFKAJS} await producer.connect();
      import { app, restartApplication, trackMetric, sleep } from 'runtime'; import { Crashes } from './reporter';
      export async function lend(messages, ctx, done, exitingReporter: Crashes) {
        try { ${transaction()} } catch (error) { ${handler} }
      }`,
  });
  const { reports, notes } = await checked(folder, '--settings', JSON.stringify(settings));
  return [...reports.map(({ rule }) => rule), ...notes.map(() => 'note')];
}

it.each([
  "ctx.error('failed', { error });",
  'ctx.error(`failed: ${error.message}`);',
  "ctx.statsClient.incr('failed');",
  "ctx.metricsService.recordFailure('publish');",
  'ctx.error(error);',
  "ctx.runtime.error('failed', error);",
  'ctx.errorReporter.report({ error });',
  "trackMetric('failed', error);",
  'await sleep(100);',
])('reports `%s`', async (handler) => {
  expect(await verdictOn(handler)).toEqual([SWALLOWED]);
});

it.each([
  'restartApplication();',
  'restartApplication(error);',
  'await app.shutdown();',
  "ctx.error('failed'); ctx.requestRestart();",
  'exitingReporter.report(error);',
])('accepts `%s`', async (handler) => {
  expect(await verdictOn(handler)).toEqual([]);
});

it('treats an error for the callback as a rethrow, which keeps the producer', async () => {
  expect(await verdictOn("done(new Error('failed'));")).toEqual(['note']);
});

it.each([
  'ctx.output$.error(error);',
  'ctx.subscriber.error(error);',
  "ctx.program.error('failed');",
  "ctx.sub.error('failed');",
  "await ctx.job.error('FAILED', error.message);",
  'ctx.logThenThrow(error);',
  'ctx.breaker.recordFailure();',
  'ctx.healthReporter.report(error);',
])('has a note for `%s`', async (handler) => {
  expect(await verdictOn(handler)).toEqual(['note']);
});

it('lets the settings override a name', async () => {
  expect(await verdictOn("ctx.error('failed');", { surface: ['ctx.error'] })).toEqual([]);
  expect(await verdictOn('restartApplication();', { log: ['restartApplication'] })).toEqual([SWALLOWED]);
});
