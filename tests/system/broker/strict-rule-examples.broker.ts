// The first examples of the rules about rewinds, auto-commit, overlap and order: the incorrect one does the
// damage, the correct one does not.

import { describe, expect, it } from 'vitest';
import type { TestClient } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { runUnderFault } from './harness/failing-run.ts';
import { FAULTS, inject, type Fault } from './harness/faults.ts';
import { ruleExamples, type Program } from './harness/program.ts';
import { Scenario } from './harness/scenario.ts';
import { waitUntil } from '../../harness/wait.ts';
import { supervise } from './harness/workloads.ts';

type Section = 'Incorrect' | 'Correct';

const NO_FAULT: Fault = { name: 'No fault', arm: () => undefined };

function example(rule: string, section: Section, client: TestClient): Program {
  const [found] = ruleExamples(rule, section, client);
  if (!found) throw new Error(`${rule} has no example for ${client.name} under ${section}`);
  return found;
}

/**
 * What a supervised pipeline delivers of two inputs, when a fault makes it abort the transaction of the
 * first.
 */
function deliveredAfterAbort(client: TestClient, program: Program, fault: Fault): Promise<string[]> {
  return Scenario.run({ output: 'payments' }, async (scenario) => {
    const write = (value: string) => scenario.cluster.write(scenario.name('orders'), [value]);
    const runUntil = supervise(scenario, client, program);
    const injection = await inject(scenario, fault);
    await write('struck'.padEnd(fault.recordBytes ?? 0));
    // Every group has reached offset 0, so this only starts the program.
    await runUntil(0);
    await waitUntil('it aborts', () => scenario.calls.some(({ operation }) => operation === 'abort'));
    await injection.end();
    await write('next');
    await runUntil(2);
    // An automatic commit reaches the offset before the transaction does.
    await waitUntil('it commits', () => scenario.calls.at(-1)?.operation === 'commit');
    return scenario.delivered();
  });
}

const LOSES_INPUT = [
  ['Incorrect', ['next']],
  ['Correct', ['struck', 'next']],
] as const;

// A stall of the machine adds a time-out to the injected fault; a wrong claim fails every attempt.
describe.concurrent('the examples of', { retry: 2 }, () => {
  for (const client of clientsOf('kafkajs')) {
    it.for(LOSES_INPUT)('require-rewind-after-abort: %s delivers %j', async ([section, delivered]) => {
      const program = example('require-rewind-after-abort', section, client);

      expect(await deliveredAfterAbort(client, program, FAULTS.addOffsetsLate)).toEqual(delivered);
    });

    it('no-concurrent-transactions: Incorrect fails to begin the second transaction', async () => {
      const program = example('no-concurrent-transactions', 'Incorrect', client);
      const { outcome, delivered, calls } = await runUnderFault(client, program, NO_FAULT, ['a', 'b']);

      expect(outcome).toBe('rejected');
      expect(calls.find(({ failed }) => failed)).toMatchObject({ operation: 'begin' });
      expect(delivered.length).toBeLessThan(2);
    });

    it('valid-operation-order: Incorrect commits the first record without the second', async () => {
      const program = example('valid-operation-order', 'Incorrect', client);

      expect(await runUnderFault(client, program, NO_FAULT, ['a', 'b'])).toMatchObject({
        outcome: 'rejected',
        delivered: ['a'],
      });
    });

    it.for(['no-concurrent-transactions', 'valid-operation-order'])(
      '%s: Correct delivers both records',
      async (rule) => {
        const run = await runUnderFault(client, example(rule, 'Correct', client), NO_FAULT, ['a', 'b']);

        expect(run).toMatchObject({ outcome: 'returned', delivered: ['a', 'b'] });
      },
    );
  }

  for (const client of clientsOf('platformatic')) {
    it.for(LOSES_INPUT)('no-consumer-auto-commit: %s delivers %j', async ([section, delivered]) => {
      const program = example('no-consumer-auto-commit', section, client);

      expect(await deliveredAfterAbort(client, program, FAULTS.recordTooLarge)).toEqual(delivered);
    });
  }
});
