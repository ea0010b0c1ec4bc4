// What "correct" means for a program on the broker: the two workloads, each run through one fault.

import { expect } from 'vitest';
import type { TestClient } from '../clients/client.js';
import { inject, type Fault, type Injection } from './faults.js';
import { loadProgram, type Program } from './program.js';
import { startPublisher, type Publish } from './publisher.js';
import { succeeds } from './recovery.js';
import { Scenario } from './scenario.js';
import { waitUntil } from './wait.js';

/** A loaded machine causes time-outs of its own, which a program may report. One that is stuck fails every attempt. */
const ATTEMPTS = 5;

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
    async function attempt(value: string, bytes = 0): Promise<boolean> {
      const succeeded = await succeeds(publish(value.padEnd(bytes)));
      if (succeeded) acknowledged.push(value);
      else if (program.needsRestart) publish = await start();
      return succeeded;
    }
    async function publishOne(name: string): Promise<void> {
      for (let number = 1; number <= ATTEMPTS; number += 1) if (await attempt(`${name}-${number}`)) return;
      throw new Error(`No "${name}" record was published`, {
        cause: scenario.calls.findLast(({ failed }) => failed)?.error,
      });
    }

    if (!fault.strikesAtStart) await publishOne('first');
    const injection = await inject(scenario, fault);
    for (let number = 1; number <= ATTEMPTS; number += 1) {
      await attempt(`struck-${number}`, fault.recordBytes);
      if (injection.hasStruck()) break;
    }
    await injection.end();
    await publishOne('next');

    // The README's program writes JSON.
    const delivered = (await scenario.delivered()).map((value) => value.replaceAll('"', '').trim());
    expect(injection.hasStruck()).toBe(true);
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
