// What "correct" means for a program on the broker: the two workloads, each run through one fault.

import { expect } from 'vitest';
import type { TestClient } from '../clients/client.js';
import { inject, type Fault, type Injection } from './faults.js';
import { loadProgram, type Program } from './program.js';
import { startPublisher, type Publish } from './publisher.js';
import { succeeds } from './recovery.js';
import { Scenario } from './scenario.js';
import { waitUntil } from './wait.js';

/** Every acknowledged record is delivered exactly once, every other at most once, and publishing works again after the fault. */
export async function expectPublisherSurvives(
  client: TestClient,
  program: Program,
  fault: Fault,
): Promise<void> {
  await Scenario.run({ ...fault.options }, async (scenario) => {
    const start = async (): Promise<Publish> =>
      startPublisher(await scenario.startApplication(), client, program);
    let publish = await start();
    const acknowledged: string[] = [];
    let count = 0;
    async function attempt(name: string, bytes = 0): Promise<boolean> {
      count += 1;
      const value = `${name}-${count}`;
      const succeeded = await succeeds(publish(value.padEnd(bytes)));
      if (succeeded) acknowledged.push(value);
      else if (program.needsRestart) publish = await start();
      return succeeded;
    }
    // A loaded machine causes time-outs of its own, which a program may report. One that is stuck fails every attempt.
    const publishOne = (name: string): Promise<void> =>
      waitUntil(`a "${name}" record is published`, () => attempt(name));

    if (!fault.strikesAtStart) await publishOne('first');
    const injection = await inject(scenario, fault);
    await waitUntil('the fault strikes', async () => {
      await attempt('struck', fault.recordBytes);
      return injection.hasStruck();
    });
    await injection.end();
    await publishOne('next');

    // The README's program writes JSON.
    const delivered = (await scenario.delivered()).map((value) => value.replaceAll('"', '').trim());
    expect(delivered).toEqual([...new Set(delivered)]);
    expect(delivered).toEqual(expect.arrayContaining(acknowledged));
  });
}

/**
 * Runs a program that exports `run`, reads `orders` in the group `payments` and writes `payments`, until the group's committed offset
 * reaches `offset`. Like a supervisor, it restarts the program when it exits or `run` rejects.
 */
export function supervise(scenario: Scenario, client: TestClient, program: Program) {
  let running: { readonly hasExited: boolean } | undefined;
  return (offset: number, injection?: Injection): Promise<void> =>
    waitUntil(`the group has committed offset ${offset}`, async () => {
      if (running?.hasExited !== false) {
        if (running) await injection?.end();
        const application = await scenario.startApplication();
        running = application;
        const { run } = await loadProgram(application, client, program);
        (run as () => Promise<void>)().catch(() => {
          application.exit();
        });
      }
      return (
        (await scenario.cluster.committedOffset(scenario.name('payments'), scenario.name('orders'))) >= offset
      );
    });
}

/** Every input is delivered exactly once and in order, also the backlog from before the program started. */
export async function expectPipelineSurvives(
  client: TestClient,
  program: Program,
  fault: Fault,
): Promise<void> {
  await Scenario.run({ ...fault.options, output: 'payments' }, async (scenario) => {
    const runUntil = supervise(scenario, client, program);
    await scenario.cluster.write(scenario.name('orders'), ['first']);
    if (!fault.strikesAtStart) await runUntil(1);
    const injection = await inject(scenario, fault);
    await scenario.cluster.write(scenario.name('orders'), ['struck'.padEnd(fault.recordBytes ?? 0), 'next']);
    await runUntil(3, injection);
    await injection.end();

    expect(injection.hasStruck()).toBe(true);
    expect(await scenario.delivered()).toEqual(['first', 'struck', 'next']);
  });
}
