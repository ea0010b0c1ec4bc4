import type { Operation } from '../../../../src/taxonomy/index.ts';
import type { TestClient } from '../clients/client.ts';
import { inject, type Fault } from './faults.ts';
import type { Program } from './program.ts';
import { startPublisher } from './publisher.ts';
import { Scenario, type Call, type ScenarioOptions } from './scenario.ts';
import { waitUntil } from '../../../harness/wait.ts';

/** After this many failures of one operation, a program counts as looping. */
const LOOP = 25;

export interface Run {
  readonly outcome: 'returned' | 'rejected' | `loops on ${Operation}`;
  readonly calls: readonly Call[];
  /** What a `read_committed` consumer got, sorted. */
  readonly delivered: readonly string[];
}

/** Calls a publishing program once, under a fault, and reports what came of it. */
export function runUnderFault(
  client: TestClient,
  program: Program,
  fault: Fault,
  values: readonly string[],
  options: ScenarioOptions = {},
): Promise<Run> {
  return Scenario.run({ ...fault.options, ...options }, async (scenario) => {
    const publish = await startPublisher(await scenario.startApplication(), client, program);
    const injection = await inject(scenario, fault);
    const outcomes: Run['outcome'][] = [];
    publish(...values).then(
      () => outcomes.push('returned'),
      () => outcomes.push('rejected'),
    );
    await waitUntil('the program ends or loops', () => {
      const failures = scenario.calls.filter(({ failed }) => failed).slice(-LOOP);
      const operation = failures[0]?.operation;
      if (operation && failures.filter((call) => call.operation === operation).length === LOOP) {
        outcomes.push(`loops on ${operation}`);
      }
      return outcomes.length > 0;
    });
    const outcome = outcomes[0] as Run['outcome'];
    await injection.end();
    const calls = [...scenario.calls];
    return { outcome, calls, delivered: (await scenario.delivered()).sort() };
  });
}
