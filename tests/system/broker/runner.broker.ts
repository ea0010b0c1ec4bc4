// What correct-programs.broker.ts does not show of the runners: unusual work, and two instances of a
// pipeline.

import { describe, expect, it } from 'vitest';
import { DIALECTS } from '../../harness/runner/programs.ts';
import { RUNNER_SPECIFIER, type RunnerClient } from '../../harness/runner/runners.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS } from './clients/index.ts';
import { runnerProgramsFor } from './correct-programs.ts';
import { loadProgram, type Program } from './harness/program.ts';
import { expectRebalanceSurvived } from './harness/rebalance.ts';
import { MAX_RECORD_BYTES, Scenario } from './harness/scenario.ts';

/**
 * Runs each piece of work in turn on one runner, in which `send(value)` sends a record, and `stray(value)`
 * one to a missing partition.
 */
function outcomesOf(client: TestClient, ...works: readonly string[]) {
  const { head, send } = DIALECTS[client.profile as RunnerClient];
  const stray = send.replace(`key: 'key'`, 'partition: 9').replace('null', '9');
  const code = `${head}
    import { createTransactionRunner } from '${RUNNER_SPECIFIER}';
    const runner = createTransactionRunner(createProducer);
    const run = (work) => runner.run((transaction) => work(async (value) => ${send}, async (value) => ${stray}));
    export const main = () => Promise.allSettled([${works.map((work) => `run(async (send, stray) => { ${work} })`).join()}, runner.close()]);`;
  return Scenario.run({}, async (scenario) => {
    const { main } = await loadProgram(await scenario.startApplication(), client, { language: 'js', code });
    const results = await (main as () => Promise<PromiseSettledResult<unknown>[]>)();
    return {
      outcomes: results.slice(0, -1).map((result) => {
        if (result.status === 'fulfilled') return 'resolved';
        return (result.reason as { outcome?: string }).outcome ?? String(result.reason);
      }),
      delivered: await scenario.delivered(),
    };
  });
}

const pipelineOf = (client: TestClient): Program =>
  runnerProgramsFor(client, 'Consume, transform, produce')[0] as Program;

describe.concurrent.each(CLIENTS)('the runner on $name', (client) => {
  // A stall of the machine adds a time-out of its own; a wrong claim fails every attempt.
  it('goes on after work that sends nothing or throws', { retry: 2 }, async () => {
    const works = [
      '',
      `throw 'own';`,
      `await send('a'); throw 'own';`,
      `await send('b');`,
      '',
      `await send('c');`,
    ];

    expect(await outcomesOf(client, ...works)).toEqual({
      outcomes: ['resolved', 'own', 'own', 'resolved', 'resolved', 'resolved'],
      delivered: ['b', 'c'],
    });
  });

  it('commits nothing of work that catches the error of a send', { retry: 2 }, async () => {
    const swallowing = `await send('a'); await send('b'.padEnd(${2 * MAX_RECORD_BYTES})).catch(() => {});`;

    expect(await outcomesOf(client, swallowing, `await send('c');`)).toEqual({
      outcomes: ['aborted', 'resolved'],
      delivered: ['c'],
    });
  });

  it(
    'neither loses a record whose partition the topic lacks, nor commits the others without it',
    { retry: 2 },
    async () => {
      expect(
        await outcomesOf(client, `await Promise.all([send('a'), stray('b')]);`, `await send('c');`),
      ).toEqual(
        // Platformatic takes the number modulo the count of partitions.
        client.profile === 'platformatic'
          ? { outcomes: ['resolved', 'resolved'], delivered: ['a', 'b', 'c'] }
          : { outcomes: ['aborted', 'resolved'], delivered: ['c'] },
      );
    },
  );

  it.each(['after begin', 'before commit'] as const)(
    'delivers every input once when a second instance joins while the first stalls %s, and then leaves',
    (breakpoint) => expectRebalanceSurvived(client, pipelineOf(client), breakpoint),
  );
});
