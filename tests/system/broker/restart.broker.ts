// A restart strikes everyone on the broker, so these tests have a broker of their own and share one restart.

import { afterAll, beforeAll, describe, it } from 'vitest';
import { CLIENTS } from './clients/index.ts';
import { CORRECT_PROGRAMS } from './correct-programs.ts';
import { expectDocumented } from './fault-table.ts';
import { startBroker, type Broker } from './harness/broker.ts';
import { untilTransactionIs, type Fault } from './harness/faults.ts';
import { observe } from './harness/recovery.ts';
import { Scenario } from './harness/scenario.ts';
import { signal } from '../../harness/wait.ts';

const cases = [
  ...CORRECT_PROGRAMS.map(({ name, expectSurvives }) => ({
    name: `${name} survives`,
    check: expectSurvives,
  })),
  ...CLIENTS.map((client) => ({
    name: `${client.name} behaves as documented`,
    async check(fault: Fault) {
      const observation = await Scenario.run({ ...fault.options }, (scenario) =>
        observe(scenario, client, fault),
      );
      expectDocumented(client, fault, observation);
    },
  })),
].map((one) => ({ ...one, aboutToCommit: signal(), hasFailed: signal() }));

let broker: Broker;
let killed: Promise<void>;
let restarted: Promise<void>;

beforeAll(async () => {
  broker = await startBroker();
  killed = Promise.all(cases.map(({ aboutToCommit }) => aboutToCommit.done)).then(() => broker.kill());
  restarted = Promise.all([killed, ...cases.map(({ hasFailed }) => hasFailed.done)]).then(() =>
    broker.start(),
  );
});

afterAll(async () => {
  await restarted;
  await broker.stop();
});

describe.concurrent('the broker crashes before the commit and restarts', () => {
  it.each(cases.map((one) => [one.name, one] as const))(
    '%s',
    async (_name, { check, aboutToCommit, hasFailed }) => {
      let hasReachedCommit = false;
      const fault: Fault = {
        name: 'Broker down at the commit',
        closesConnections: true,
        options: { port: broker.port, transactionTimeoutMs: 600_000 },
        arm(scenario, strike) {
          scenario.once('before commit', async () => {
            await untilTransactionIs(scenario, 'Ongoing');
            hasReachedCommit = true;
            aboutToCommit.fire();
            await killed;
            strike(() => {
              hasFailed.fire();
              return restarted;
            });
          });
        },
      };
      try {
        // A stall of the machine can fail the transaction before the restart, which leaves time for another
        // attempt.
        await check(fault).catch((error: unknown) => {
          if (hasReachedCommit) throw error;
          return check(fault);
        });
      } finally {
        // A test that fails early must not hold up the others.
        aboutToCommit.fire();
        hasFailed.fire();
      }
    },
  );
});
