// The consumer recipe, and its near misses, when a commit fails for the client and succeeds on the broker.

import { describe, expect, it } from 'vitest';
import type { TestClient } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { recipeFor } from './correct-programs.ts';
import { FAULTS, inject, type Fault } from './harness/faults.ts';
import { Scenario } from './harness/scenario.ts';
import { signal } from '../../harness/wait.ts';
import { supervise } from './harness/workloads.ts';

const withoutFirstBegin = (code: string): string => code.replace(/.*\.abort\(\);/, '');

const recreatingAndRethrowing = (code: string): string =>
  code
    .replace(/const producer = (.*)/, 'const create = () => $1\nlet producer = create();')
    .replace(
      '.catch(exit)',
      '.catch(async (error) => { await producer.disconnect(); producer = create(); await producer.connect(); throw error; })',
    )
    .replace(/.*\.CRASH.*/, '');

/** The network holds a commit request back until the next producer is about to fence its sender. */
const COMMIT_DELAYED: Fault = {
  name: 'EndTxn request late',
  arm(scenario, strike) {
    const [released, answered] = [signal(), signal()];
    scenario.intercept = (api) => {
      if (api !== 'EndTxn') return undefined;
      strike();
      scenario.intercept = (next, request) => {
        if (next !== 'FindCoordinator' || !request.includes(scenario.name('payments-0'))) return undefined;
        released.fire();
        return { kind: 'delay-response', until: answered.done };
      };
      return { kind: 'delay-request', until: released.done, onAnswer: answered.fire };
    };
  },
};

/** The output for the inputs a, b and c, of which the fault strikes b. */
const outputOf = (
  client: TestClient,
  fault: Fault,
  change = (code: string): string => code,
): Promise<string> =>
  Scenario.run({ output: 'payments' }, async (scenario) => {
    const program = { language: 'ts', code: change(recipeFor(client, 'consumer').code) };
    const runUntil = supervise(scenario, client, program);
    await scenario.cluster.write(scenario.name('orders'), ['a']);
    await runUntil(1);
    const injection = await inject(scenario, fault);
    await scenario.cluster.write(scenario.name('orders'), ['b', 'c']);
    await runUntil(3, injection);

    expect(scenario.calls).toContainEqual(expect.objectContaining({ operation: 'commit', failed: true }));
    return (await scenario.delivered()).join(' ');
  });

// A stall of the machine can restart the consumer, and so hide a duplicate.
const MAY_STALL = { retry: 2 };

describe.concurrent.each(clientsOf('kafkajs', 'confluent'))(
  '$name, after a lost commit response',
  (client) => {
    it('a consumer that recreates its producer and rethrows doubles its output', MAY_STALL, async () => {
      expect(await outputOf(client, FAULTS.endTxnLost, recreatingAndRethrowing)).toBe('a b b c');
    });

    it('a consumer that exits does not', async () => {
      expect(await outputOf(client, FAULTS.endTxnLost, withoutFirstBegin)).toBe('a b c');
    });
  },
);

describe.concurrent.each(clientsOf('kafkajs'))('$name, after a delayed commit request', (client) => {
  it(
    'a restarted consumer that reads its offsets before it begins doubles its output',
    MAY_STALL,
    async () => {
      expect(await outputOf(client, COMMIT_DELAYED, withoutFirstBegin)).toBe('a b b c');
    },
  );

  it('one that begins first does not', async () => {
    expect(await outputOf(client, COMMIT_DELAYED)).toBe('a b c');
  });
});
