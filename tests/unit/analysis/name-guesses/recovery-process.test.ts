/* A name counts as a recovery only if it says that the process, the application or the producer ends. */
import { expect, it } from 'vitest';
import { SWALLOWED } from '../../../harness/main-rules.ts';
import { transaction } from '../../../harness/twins.ts';
import { checked, KAFKAJS } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';

/** Unless `setUp` declares it, the callee comes from a package. */
async function verdictOn(callee: string, setUp?: string): Promise<string[]> {
  const folder = project({
    'app.ts': `${KAFKAJS} await producer.connect();
      ${setUp ?? `import { ${callee.replace(/\..*/, '')} } from 'runtime';`}
      export async function publish(messages, ctx) {
        try { ${transaction()} } catch (error) { console.error(error); await ${callee}(); }
      }`,
  });
  const { reports, notes } = await checked(folder);
  return [...reports.map(({ rule }) => rule), ...notes.map(() => 'note')];
}

it.each([
  'shutdown',
  'shutDown',
  'gracefulShutdown',
  'exitGracefully',
  'exitWithError',
  'killProcess',
  'exitProcessWithError',
  'restartKafkaProducer',
  'resetProducer',
  'resetProducerAndMetrics',
  'resetProducerByTopic',
  'resetProducerUsingToken',
  'resetMetricsAndProducer',
  'restartAppThenLog',
  'reportAndShutdown',
  'app.shutdown',
  'lightship.shutdown',
  'httpServer.terminate',
])('accepts a handler that calls `%s()`', async (callee) => {
  expect(await verdictOn(callee)).toEqual([]);
});

it.each([
  'killTimer',
  'exitSpan',
  'shutDownCache',
  'killProcessTimer',
  'resetKafkaMetrics',
  'resetProducerStats',
  'reportShutdown',
  'analytics.shutdown',
  'telemetry.shutdown',
  'analyticsClient.shutdown',
  'tracerProvider.shutdown',
])('reports a handler that calls `%s()`', async (callee) => {
  expect(await verdictOn(callee)).toEqual([SWALLOWED]);
});

it.each([
  'manager.shutdown',
  'pm2.restart',
  'setExitCode',
  'recreateClient',
  'restartPod',
  'terminateInstance',
  'startShutdownTimer',
  'restartStopwatch',
  'app.terminateSession',
])('has a note for `%s()`', async (callee) => {
  expect(await verdictOn(callee)).toEqual(['note']);
});

it("reports the end of an instance of a package's class", async () => {
  const setUp = "import { Cache } from 'caches'; const cache = new Cache();";

  expect(await verdictOn('cache.shutdown', setUp)).toEqual([SWALLOWED]);
});

it('has a note for the shutdown of an instance that may end the process', async () => {
  const setUp = "import { Lifecycle } from 'runtime'; const lifecycle = new Lifecycle();";

  expect(await verdictOn('lifecycle.shutdown', setUp)).toEqual(['note']);
});

it("has a note for unknown code that may be the project's own, whatever it is said to stop", async () => {
  expect(await verdictOn('ctx.killTimer', '')).toEqual(['note']);
});
