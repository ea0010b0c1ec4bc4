// The short publishers and the short consumer with bad input and a shutdown. correct-programs.broker.ts runs them under each fault.

import { describe, expect, it } from 'vitest';
import { RUNNER_SPECIFIER } from '../runner/runners.js';
import { CLIENTS } from './clients/index.js';
import { CORRECT_PROGRAMS } from './correct-programs.js';
import { loadProgram } from './harness/program.js';
import { MAX_RECORD_BYTES, Scenario } from './harness/scenario.js';
import { supervise } from './harness/workloads.js';

type Publisher = Record<'publish' | 'close', (messages?: unknown) => Promise<void>>;

const RECIPES = CORRECT_PROGRAMS.filter(({ program }) => !program.code.includes(RUNNER_SPECIFIER));
const PUBLISHERS = RECIPES.filter(({ carriesOffsets }) => !carriesOffsets);

const recordsOf = (...values: string[]): object[] => values.map((value) => ({ value }));

it('each client has a short publisher', () => {
  expect(PUBLISHERS.map(({ client }) => client)).toEqual(CLIENTS);
});

// A stall of the machine can fail a good call.
describe.concurrent.each(PUBLISHERS)(
  'the short publisher of $client.name',
  { retry: 2 },
  ({ client, program }) => {
    const deliveredBy = (use: (publisher: Publisher) => Promise<void>): Promise<string[]> =>
      Scenario.run({}, async (scenario) => {
        await use((await loadProgram(await scenario.startApplication(), client, program)) as Publisher);
        return scenario.delivered();
      });

    it.for([
      ['no list', undefined, 'rejected'],
      ['an empty list', [], 'fulfilled'],
      ['null after a record', [...recordsOf('aborted'), null], 'rejected'],
      ['a record that is too large', recordsOf('aborted', 'x'.repeat(2 * MAX_RECORD_BYTES)), 'rejected'],
    ] as const)('commits the calls that overlap one with %s', async ([, input, outcome]) => {
      const delivered = await deliveredBy(async ({ publish }) => {
        const results = await Promise.allSettled([recordsOf('a', 'b'), input, recordsOf('c')].map(publish));

        expect(results).toMatchObject(['fulfilled', outcome, 'fulfilled'].map((status) => ({ status })));
      });

      expect(delivered).toEqual(['a', 'b', 'c']);
    });

    it('commits the queued calls before it closes, and refuses later ones', async () => {
      const delivered = await deliveredBy(async ({ publish, close }) => {
        void Promise.allSettled([publish(recordsOf('a')), publish(recordsOf('b'))]);
        const closed = close();

        await expect(publish(recordsOf('late'))).rejects.toThrow('The publisher is closed');
        await closed;
        await close();
      });

      expect(delivered).toEqual(['a', 'b']);
    });
  },
);

it.for(RECIPES.filter(({ carriesOffsets }) => carriesOffsets))(
  'the short consumer of $client.name skips a tombstone',
  ({ client, program }) =>
    Scenario.run({ output: 'payments' }, async (scenario) => {
      await scenario.cluster.write(scenario.name('orders'), ['a', null, 'b']);
      await supervise(scenario, client, program)(3);

      expect(await scenario.delivered()).toEqual(['a', 'b']);
    }),
);
