// What "correct" means for a program on the broker: the two workloads, each run through one fault.

import { expect } from 'vitest';
import { RUNNER_SPECIFIER } from '../../../harness/runner/runners.ts';
import type { TestClient } from '../clients/client.ts';
import { inject, type Fault, type Injection } from './faults.ts';
import { loadProgram, type Program } from './program.ts';
import { startPublisher } from './publisher.ts';
import { Scenario, type Application } from './scenario.ts';
import { waitUntil } from '../../../harness/wait.ts';

/** What a runner says of a failure. */
interface RunnerError {
  readonly name?: string;
  readonly outcome?: string;
}

/**
 * Every acknowledged record is delivered exactly once, every other at most once, and publishing works again
 * after the fault. The program gets three calls at once, and a record that its runner calls aborted is not
 * delivered.
 */
export async function expectPublisherSurvives(
  client: TestClient,
  program: Program,
  fault: Fault,
): Promise<void> {
  await Scenario.run({ ...fault.options }, async (scenario) => {
    const publish = await startPublisher(await scenario.startApplication(), client, program);
    const acknowledged: string[] = [];
    const rejected = new Map<string, RunnerError>();
    let count = 0;
    async function attempt(name: string, bytes = 0): Promise<boolean> {
      count += 1;
      const value = `${name}-${count}`;
      try {
        await publish(value.padEnd(bytes));
        acknowledged.push(value);
        return true;
      } catch (error) {
        rejected.set(value, error as RunnerError);
        return false;
      }
    }
    async function round(name: string, bytes?: number): Promise<boolean> {
      const results = [attempt(name, bytes), attempt(name), attempt(name)];
      return (await Promise.all(results)).every(Boolean);
    }
    // A loaded machine causes time-outs of its own, which a program may report. One that is stuck fails every
    // attempt.
    const publishAll = (name: string): Promise<void> =>
      waitUntil(`the "${name}" records are published`, () => round(name));

    if (!fault.strikesAtStart) await publishAll('first');
    const injection = await inject(scenario, fault);
    await waitUntil('the fault strikes', async () => {
      await round('struck', fault.recordBytes);
      return injection.hasStruck();
    });
    await injection.end();
    await publishAll('next');

    // The README's program writes JSON.
    const delivered = (await scenario.delivered()).map((value) => value.replaceAll('"', '').trim());
    expect(delivered).toEqual([...new Set(delivered)]);
    expect(delivered).toEqual(expect.arrayContaining(acknowledged));
    if (!program.code.includes(RUNNER_SPECIFIER)) return;
    for (const [value, error] of rejected) {
      expect(error.name, value).toBe('TransactionError');
      if (error.outcome !== 'in-doubt') expect(delivered).not.toContain(value);
    }
  });
}

/** Runs one instance of a program that exports `run`, and restarts it when it exits or `run` rejects. */
export class Supervisor {
  private running: Application | undefined;

  private readonly scenario: Scenario;
  private readonly client: TestClient;
  private readonly program: Program;
  private readonly instance: string | undefined;

  constructor(scenario: Scenario, client: TestClient, program: Program, instance?: string) {
    this.scenario = scenario;
    this.client = client;
    this.program = program;
    this.instance = instance;
  }

  /** Starts the program unless it is running. A fault ends before a restart. */
  async keepRunning(injection?: Injection): Promise<void> {
    if (this.running?.hasExited === false) return;
    if (this.running) await injection?.end();
    const application = await this.scenario.startApplication(this.instance);
    this.running = application;
    const { run } = await loadProgram(application, this.client, this.program);
    (run as () => Promise<void>)().catch(() => {
      application.exit();
    });
  }

  kill(): void {
    this.running?.exit();
  }
}

/** Keeps the programs running until the group `payments` has committed `offset` for `orders`. */
export function runUntilCommitted(
  scenario: Scenario,
  supervisors: readonly Supervisor[],
  offset: number,
  injection?: Injection,
): Promise<void> {
  let committed = 0;
  return waitUntil(
    `the group has committed offset ${offset}`,
    async () => {
      for (const supervisor of supervisors) await supervisor.keepRunning(injection);
      committed = await scenario.cluster.committedOffset(scenario.name('payments'), scenario.name('orders'));
      return committed >= offset;
    },
    () => committed,
  ).catch((cause: unknown) => {
    const calls = scenario.calls
      .slice(-10)
      .map(({ operation, failed, error }) => (failed ? `${operation} (${String(error)})` : operation));
    throw new Error(`The group stays at offset ${committed}. Last calls: ${calls.join(', ')}`, { cause });
  });
}

/** `runUntilCommitted` for one instance. */
export function supervise(scenario: Scenario, client: TestClient, program: Program) {
  const supervisor = new Supervisor(scenario, client, program);
  return (offset: number, injection?: Injection): Promise<void> =>
    runUntilCommitted(scenario, [supervisor], offset, injection);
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
