// Runs a service through one fault, and says what harm came of it. The service owns its producer: nothing
// here replaces it, except that a service which exits is restarted.

import type { TestClient } from '../clients/client.ts';
import { inject, type Fault } from './faults.ts';
import { isPipeline, loadProgram, type Program } from './program.ts';
import { Scenario, type Application } from './scenario.ts';
import { waitUntil } from '../../../harness/wait.ts';
import { Supervisor } from './workloads.ts';

/**
 * `loses`: an acknowledged or consumed record is not delivered. `stuck`: nothing is delivered any more after
 * the fault has ended.
 */
export type Damage = 'loses' | 'doubles' | 'stuck';

/** A service counts as stuck after this many failures in a row. A stall of the machine causes fewer. */
const FAILURES = 6;

/** Publishes one value. It reports a failure by rejecting, by resolving to `{ error }`, or by exiting. */
type Publish = (value: string) => Promise<{ error?: unknown } | undefined>;

function damageOf(acknowledged: readonly string[], delivered: readonly string[], isStuck: boolean): Damage[] {
  const damage: Damage[] = [];
  if (acknowledged.some((value) => !delivered.includes(value))) damage.push('loses');
  if (new Set(delivered).size < delivered.length) damage.push('doubles');
  return isStuck ? [...damage, 'stuck'] : damage;
}

const commitsOf = ({ calls }: Scenario): number =>
  calls.filter(({ operation, failed }) => operation === 'commit' && !failed).length;

function damageOfPublisher(client: TestClient, program: Program, fault: Fault): Promise<Damage[]> {
  return Scenario.run({ ...fault.options }, async (scenario) => {
    let running: { application: Application; publish: Publish } | undefined;
    const acknowledged: string[] = [];
    let count = 0;

    /** Publishes the next record, and says whether a transaction was committed. */
    async function attempt(bytes = 0): Promise<boolean> {
      const commits = commitsOf(scenario);
      const value = `record-${(count += 1)}`;
      try {
        if (running?.application.hasExited !== false) {
          const application = await scenario.startApplication();
          const { publish } = await loadProgram(application, client, program);
          running = { application, publish: publish as Publish };
        }
        const result = await running.publish(value.padEnd(bytes));
        if (!result?.error && !running.application.hasExited) acknowledged.push(value);
      } catch {
        // The failure was reported, or the service did not start.
      }
      return commitsOf(scenario) > commits;
    }

    if (!fault.strikesAtStart) await waitUntil('a first record is published', attempt);
    const injection = await inject(scenario, fault);
    await waitUntil('the fault strikes', async () => {
      await attempt(fault.recordBytes);
      return injection.hasStruck();
    });
    await injection.end();
    let failures = 0;
    while (failures < FAILURES && !(await attempt())) failures += 1;
    return damageOf(acknowledged, await scenario.delivered(), failures === FAILURES);
  });
}

function damageOfPipeline(client: TestClient, program: Program, fault: Fault): Promise<Damage[]> {
  return Scenario.run({ ...fault.options, output: 'payments' }, async (scenario) => {
    const supervisor = new Supervisor(scenario, client, program);
    const committed = () =>
      scenario.cluster.committedOffset(scenario.name('payments'), scenario.name('orders'));
    const failures = (): number => scenario.calls.filter(({ failed }) => failed).length;
    const inputs: string[] = [];

    /** Writes the next input, and waits for a commit or a failure. */
    async function feed(bytes = 0): Promise<void> {
      const ends = commitsOf(scenario) + failures();
      const value = `record-${inputs.length + 1}`;
      inputs.push(value);
      await scenario.cluster.write(scenario.name('orders'), [value.padEnd(bytes)]);
      await waitUntil('a transaction ends', async () => {
        await supervisor.keepRunning();
        return commitsOf(scenario) + failures() > ends;
      });
    }

    if (!fault.strikesAtStart) while (commitsOf(scenario) === 0) await feed();
    const injection = await inject(scenario, fault);
    do await feed(fault.recordBytes);
    while (!injection.hasStruck());
    await injection.end();

    const [struck, limit] = [inputs.length, failures() + FAILURES];
    while ((await committed()) <= struck && failures() < limit) await feed();
    const delivered = await scenario.delivered();
    const offset = await committed();
    return damageOf(inputs.slice(0, offset), delivered, offset <= struck);
  });
}

export const damageUnder = (client: TestClient, program: Program, fault: Fault): Promise<Damage[]> =>
  (isPipeline(program) ? damageOfPipeline : damageOfPublisher)(client, program, fault);
