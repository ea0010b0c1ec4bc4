// The recipes with bad input and a shutdown, and what the retrying publisher retries.
// correct-programs.broker.ts runs them under each fault.

import { describe, expect, it } from 'vitest';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, clientsOf } from './clients/index.ts';
import { recipeFor } from './correct-programs.ts';
import { delayNextEnd, FAULTS, inject, untilTransactionIs } from './harness/faults.ts';
import { loadProgram } from './harness/program.ts';
import { expectRebalanceSurvived } from './harness/rebalance.ts';
import { MAX_RECORD_BYTES, Scenario } from './harness/scenario.ts';
import { runUntilCommitted, supervise, Supervisor } from './harness/workloads.ts';

type Publisher = Record<'publish' | 'close', (messages?: unknown) => Promise<void>>;

const recordsOf = (...values: string[]): object[] => values.map((value) => ({ value }));

/** Starts a publisher recipe, and returns what is committed once `use` has finished. */
const publishedBy =
  (client: TestClient, recipe: 'publisher' | 'retry') =>
  (use: (publisher: Publisher, scenario: Scenario) => Promise<void>): Promise<string[]> =>
    Scenario.run({}, async (scenario) => {
      const application = await scenario.startApplication();
      await use((await loadProgram(application, client, recipeFor(client, recipe))) as Publisher, scenario);
      return scenario.delivered();
    });

// A stall of the machine can fail a good call.
const MAY_STALL = { retry: 2 };

describe.concurrent.each(
  CLIENTS.flatMap((client) => (['publisher', 'retry'] as const).map((recipe) => ({ client, recipe }))),
)('the $recipe recipe on $client.name', MAY_STALL, ({ client, recipe }) => {
  const deliveredBy = publishedBy(client, recipe);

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
});

describe.concurrent.each(CLIENTS)('the retry recipe on $name', MAY_STALL, (client) => {
  const deliveredBy = publishedBy(client, 'retry');

  it.for([FAULTS.produceLost, FAULTS.produceLate])(
    'commits the records once, in the same call, after: $name',
    async (fault) => {
      const delivered = await deliveredBy(async ({ publish }, scenario) => {
        await publish(recordsOf('first'));
        const injection = await inject(scenario, fault);
        await publish(recordsOf('a', 'b'));

        expect(injection.hasStruck()).toBe(true);
      });

      expect(delivered).toEqual(['first', 'a', 'b']);
    },
  );

  // librdkafka refuses the larger record itself.
  it.for([2 * MAX_RECORD_BYTES, 1_100_000])(
    'does not retry a record of %i bytes, and says what to do',
    async (size) => {
      const subject = client.profile === 'rdkafka' ? 'A record' : 'messages[1]';
      const delivered = await deliveredBy(async ({ publish }, scenario) => {
        await expect(publish(recordsOf('a', 'x'.repeat(size), 'b'))).rejects.toMatchObject({
          message: `${subject} is too large, so nothing was committed. Shrink or omit it.`,
          cause: expect.anything() as unknown,
        });
        expect(scenario.calls.filter(({ operation }) => operation === 'begin')).toHaveLength(1);
        await publish(recordsOf('a', 'b'));
      });

      expect(delivered).toEqual(['a', 'b']);
    },
  );

  it('rejects a commit whose response is lost, and does not send its records again', async () => {
    const delivered = await deliveredBy(async ({ publish }, scenario) => {
      await inject(scenario, FAULTS.endTxnLost);

      await expect(publish(recordsOf('a', 'b'))).rejects.toBeDefined();
      await publish(recordsOf('c'));
    });

    expect(delivered).toEqual(['a', 'b', 'c']);
  });
});

// kafkajs keeps a connection whose request has timed out, so its retries and the abort time out too.
it.concurrent.for(clientsOf('kafkajs'))(
  'the retry recipe on $name commits the queued calls once and closes, although a connection goes silent',
  MAY_STALL,
  async (client) => {
    const delivered = await publishedBy(
      client,
      'retry',
    )(async ({ publish, close }, scenario) => {
      scenario.intercept = (api) => {
        if (api !== 'Produce') return undefined;
        scenario.intercept = () => undefined;
        return { kind: 'delay-response', until: new Promise(() => undefined) };
      };
      await Promise.all([publish(recordsOf('a', 'b')), publish(recordsOf('c')), close()]);

      expect(scenario.calls.filter(({ failed }) => failed)).toMatchObject([
        { operation: 'send' },
        { operation: 'abort' },
      ]);
    });

    expect(delivered).toEqual(['a', 'b', 'c']);
  },
);

// kafkajs does not repeat a commit request, and librdkafka does so unseen.
describe.concurrent.each(clientsOf('platformatic'))(
  'after a repeated request, $name',
  MAY_STALL,
  (client) => {
    describe.each(['publisher', 'retry'] as const)('with the %s recipe', (recipe) => {
      const deliveredBy = publishedBy(client, recipe);

      it('lets no late commit request commit a call that fails', async () => {
        const delivered = await deliveredBy(async ({ publish }, scenario) => {
          const deliver = delayNextEnd(scenario);
          await publish(recordsOf('first'));
          // The broker writes the record, but the send fails.
          const injection = await inject(scenario, FAULTS.produceLost);
          scenario.once('before abort', () => deliver().then(injection.end));
          const [{ status }] = await Promise.allSettled([publish(recordsOf('a'))]);
          if (status === 'rejected') await publish(recordsOf('a'));
        });

        expect(delivered).toEqual(['first', 'a']);
      });

      it('lets no late abort request abort a queued call, also during a shutdown', async () => {
        const delivered = await deliveredBy(async ({ publish, close }, scenario) => {
          // A failed send may not have opened the transaction on the broker, so its response is lost instead.
          const injection = await inject(scenario, FAULTS.produceLost);
          scenario.once('before abort', async () => {
            await injection.end();
            scenario.once('before commit', delayNextEnd(scenario));
          });
          const calls = Promise.allSettled([publish(recordsOf('a')), publish(recordsOf('b')), close()]);

          expect((await calls).map(({ status }) => status)).toEqual([
            recipe === 'retry' ? 'fulfilled' : 'rejected',
            'fulfilled',
            'fulfilled',
          ]);
        });

        expect(delivered).toEqual(recipe === 'retry' ? ['a', 'b'] : ['b']);
      });
    });

    it('with the consumer recipe, lets no late commit request commit an output without its offset', () =>
      Scenario.run({ output: 'payments' }, async (scenario) => {
        const supervisor = new Supervisor(scenario, client, recipeFor(client, 'consumer'));
        const deliver = delayNextEnd(scenario);
        scenario.once('before commit', () => {
          scenario.once('before sendOffsets', async () => {
            await deliver();
            supervisor.kill();
          });
          return Promise.resolve();
        });
        await scenario.cluster.write(scenario.name('orders'), ['a', 'b', 'c']);
        await runUntilCommitted(scenario, [supervisor], 3);

        expect(await scenario.delivered()).toEqual(['a', 'b', 'c']);
      }));
  },
);

it.concurrent.for(clientsOf('confluent', 'rdkafka'))(
  'the retry recipe on $name does not send again what a delayed commit request has committed',
  MAY_STALL,
  async (client) => {
    const delivered = await publishedBy(
      client,
      'retry',
    )(async ({ publish }, scenario) => {
      const deliver = delayNextEnd(scenario);
      await publish(recordsOf('first'));
      scenario.once('before abort', async () => {
        await deliver();
        await untilTransactionIs(scenario, 'CompleteCommit');
      });

      await expect(publish([...recordsOf('a'), null])).rejects.toBeDefined();
      expect(scenario.calls.filter(({ operation }) => operation === 'begin')).toHaveLength(2);
    });

    expect(delivered).toEqual([...new Set(delivered)]);
  },
);

describe.concurrent.each(CLIENTS)('the consumer recipe on $name', (client) => {
  const program = recipeFor(client, 'consumer');

  it('sets aside an output whose value, key or headers are too large, and continues', () =>
    Scenario.run({ output: 'payments' }, async (scenario) => {
      const { cluster } = scenario;
      const [input, oversized] = [scenario.name('orders'), scenario.name('payments-oversized')];
      const large = 'x'.repeat(MAX_RECORD_BYTES);
      const records = [
        { value: large },
        { key: large, value: 'a' },
        { value: 'b', headers: { large } },
        { value: 'c' },
      ];
      const code = program.code.replace(/(?<=MAX_BYTES = )\w+/, String(MAX_RECORD_BYTES - 100));
      await cluster.createTopics([{ topic: oversized }]);
      await cluster.writeTransactions(input, [['commit', records]]);
      await supervise(scenario, client, { ...program, code })(records.length);

      expect(await scenario.delivered()).toEqual(['c']);
      expect(await cluster.readCommitted(oversized)).toEqual(
        [0, 1, 2].map((offset) => `${input}:0:${offset}`),
      );
    }));

  it.for(['before sendOffsets', 'before commit'] as const)('can be stopped %s', (breakpoint) =>
    Scenario.run({ output: 'payments' }, async (scenario) => {
      const supervisor = new Supervisor(scenario, client, program);
      await scenario.cluster.write(scenario.name('orders'), ['a']);
      await runUntilCommitted(scenario, [supervisor], 1);
      scenario.once(breakpoint, async () => {
        await untilTransactionIs(scenario, 'Ongoing');
        supervisor.kill();
      });
      await scenario.cluster.write(scenario.name('orders'), ['b', 'c']);
      await runUntilCommitted(scenario, [supervisor], 3);

      expect(await scenario.delivered()).toEqual(['a', 'b', 'c']);
    }),
  );
});

// The other two consumers are for one instance.
it.concurrent.for(clientsOf('confluent', 'rdkafka'))(
  'two instances of the consumer recipe on $name deliver every input once through a rebalance',
  (client) => expectRebalanceSurvived(client, recipeFor(client, 'consumer'), 'before commit'),
);
