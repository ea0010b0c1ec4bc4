import { expect } from 'vitest';
import type { TestClient } from '../clients/client.ts';
import type { Program } from './program.ts';
import { Scenario, type Breakpoint } from './scenario.ts';
import { waitUntil } from '../../../harness/wait.ts';
import { runUntilCommitted, Supervisor } from './workloads.ts';

/**
 * Every input is delivered once when a second instance joins while the first stalls at the breakpoint, and
 * then leaves.
 */
export const expectRebalanceSurvived = (
  client: TestClient,
  program: Program,
  breakpoint: Breakpoint,
): Promise<void> =>
  Scenario.run({ output: 'payments', inputPartitions: 2, transactionTimeoutMs: 30_000 }, async (scenario) => {
    const [first, second] = ['a', 'b'].map(
      (instance) => new Supervisor(scenario, client, program, instance),
    ) as [Supervisor, Supervisor];
    const inputs: string[] = [];
    async function feed(): Promise<void> {
      for (const partition of [0, 1]) {
        const values = [1, 2].map((index) => `${partition}-${inputs.length + index}`);
        await scenario.cluster.write(scenario.name('orders'), values, partition);
        inputs.push(...values);
      }
    }
    const catchUp = (...supervisors: Supervisor[]): Promise<void> =>
      runUntilCommitted(scenario, supervisors, inputs.length);

    await feed();
    await catchUp(first);

    // librdkafka holds up the rebalance while a record is being processed. The other clients are overtaken.
    const isWaitedFor = client.profile === 'confluent' || client.profile === 'rdkafka';
    const stall = new Promise<void>((resolve, reject) => {
      scenario.once(breakpoint, () =>
        waitUntil('the second instance has joined', async () => {
          await second.keepRunning();
          return isWaitedFor
            ? (await scenario.cluster.groupState(scenario.name('payments'))) === 'PreparingRebalance' ||
                scenario.offsetsSentBy('b') > 0
            : scenario.offsetsSentBy('b') > 0;
        }).then(resolve, reject),
      );
    });
    await feed();
    await stall;
    await catchUp(first, second);

    await waitUntil('both instances work side by side', async () => {
      const before = ['a', 'b'].map((instance) => scenario.offsetsSentBy(instance));
      await feed();
      await catchUp(first, second);
      return ['a', 'b'].every((instance, index) => scenario.offsetsSentBy(instance) !== before[index]);
    });

    second.kill();
    await feed();
    await catchUp(first);

    const delivered = await scenario.delivered();
    for (const partition of ['0', '1']) {
      const ofPartition = (values: string[]): string[] =>
        values.filter((value) => value.startsWith(partition));
      expect(ofPartition(delivered)).toEqual(ofPartition(inputs));
    }
  });
