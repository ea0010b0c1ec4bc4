import { describe, it } from 'vitest';
import { CLIENTS } from './clients/index.ts';
import { expectDocumented } from './fault-table.ts';
import { ALL_FAULTS } from './harness/faults.ts';
import { observe } from './harness/recovery.ts';
import { Scenario } from './harness/scenario.ts';

// A stall of the machine adds a time-out to the injected fault and so changes the row; a wrong row fails
// every attempt.
describe.concurrent.each(CLIENTS)('$name', { retry: 2 }, (client) => {
  it.each(ALL_FAULTS)('behaves as documented: $name', async (fault) => {
    const observation = await Scenario.run({ ...fault.options }, (scenario) =>
      observe(scenario, client, fault),
    );

    expectDocumented(client, fault, observation);
  });
});
