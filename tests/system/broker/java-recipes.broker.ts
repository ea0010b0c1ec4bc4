/* The recipes for the Java client's API, on Apache's own clients. */
import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { javaRecipeCode, loadJavaRecipe } from '../../harness/java-recipes.ts';
import { OutboxTable } from '../../harness/outbox-table.ts';
import { JavaBridge, type JavaOptions } from './clients/java.ts';
import { FAULTS, inject, type Fault } from './harness/faults.ts';
import { Scenario } from './harness/scenario.ts';
import { eventually, waitUntil } from '../../harness/wait.ts';

interface Outcome {
  /** The calls for the record that the fault strikes. A failed one ends with `!`. */
  readonly calls: string;
  readonly isCommitted: boolean;
}

interface Case extends JavaOptions {
  readonly name: string;
  readonly fault?: Fault;
  readonly publisher: Outcome;
  /** By default the same as the publisher's. */
  readonly retry?: Outcome;
}

const SHORT_DELIVERY = ['request.timeout.ms=4000', 'delivery.timeout.ms=5000'];

const CASES: readonly Case[] = [
  { name: 'no fault', publisher: { calls: 'begin send commit', isCommitted: true } },
  {
    name: 'a send that times out',
    fault: FAULTS.produceLost,
    settings: SHORT_DELIVERY,
    publisher: { calls: 'begin send! abort', isCommitted: false },
    retry: { calls: 'begin send! abort begin send commit', isCommitted: true },
  },
  {
    name: 'a send whose timeout only shows at the commit',
    fault: FAULTS.produceLost,
    settings: SHORT_DELIVERY,
    sendsWithoutWaiting: true,
    // The commit throws a KafkaException without a cause, so the recipes cannot tell that an abort would do.
    publisher: { calls: 'begin send commit! close', isCommitted: false },
  },
  {
    name: 'a record that is too large',
    fault: FAULTS.recordTooLarge,
    publisher: { calls: 'begin send! close', isCommitted: false },
  },
  {
    name: 'fencing before the send',
    fault: FAULTS.fencedBeforeSend,
    publisher: { calls: 'begin send! close', isCommitted: false },
  },
  {
    name: 'fencing before the commit',
    fault: FAULTS.fencedBeforeCommit,
    publisher: { calls: 'begin send commit! close', isCommitted: false },
  },
  {
    name: 'a lost commit response',
    fault: FAULTS.endTxnLost,
    settings: ['max.block.ms=5000'],
    publisher: { calls: 'begin send commit! commit', isCommitted: true },
  },
];

const WARM_UP = 'warm-up';

let bridge: JavaBridge;
beforeAll(() => {
  bridge = new JavaBridge();
});
afterAll(() => bridge.stop());

describe.concurrent.each(['publisher', 'retry'] as const)("the %s recipe on Apache's producer", (recipe) => {
  it.for(CASES)('is safe with $name', (testCase) =>
    Scenario.run({}, async (scenario) => {
      const { fault } = testCase;
      const expected = testCase[recipe] ?? testCase.publisher;
      const application = await scenario.startApplication();
      const module = loadJavaRecipe(await javaRecipeCode(recipe));
      const publisher = module.createPublisher(() => bridge.createProducer(application, testCase));
      // On a busy machine, a producer's first transaction can exceed the short timeouts.
      await eventually('the producer works', () => publisher.publish([{ value: WARM_UP }]));
      scenario.calls.length = 0;

      const injection = fault && (await inject(scenario, fault));
      const struck = 'struck'.padEnd(fault?.recordBytes ?? 0, '.');
      const [{ status }] = await Promise.allSettled([publisher.publish([{ value: struck }])]);
      const calls = scenario.calls.map(({ operation, failed }) => (failed ? `${operation}!` : operation));
      await injection?.end();
      await publisher.publish([{ value: 'next' }]);
      await publisher.close();

      const delivered = (await scenario.delivered()).filter((value) => value !== WARM_UP);
      expect({ calls: calls.join(' '), isCommitted: status === 'fulfilled' }).toEqual(expected);
      expect(delivered).toEqual(expected.isCommitted ? [struck, 'next'] : ['next']);
    }),
  );
});

const ABORTABLE_COMMIT: Fault = {
  name: 'One EndTxn refused with TRANSACTION_ABORTABLE',
  arm(scenario, strike) {
    scenario.intercept = (api) => {
      if (api !== 'EndTxn') return undefined;
      scenario.intercept = () => undefined;
      strike();
      return { kind: 'inject-error', code: 120 };
    };
  },
};

interface ConsumerCase extends JavaOptions {
  readonly name: string;
  readonly fault?: Fault;
  /** Each failed call with its error, and the call that follows it. */
  readonly failures: readonly string[];
  readonly restarts: number;
}

const CONSUMER_CASES: readonly ConsumerCase[] = [
  { name: 'no fault', failures: [], restarts: 0 },
  {
    name: 'an abortable error',
    fault: ABORTABLE_COMMIT,
    failures: ['commit TransactionAbortableException abort'],
    restarts: 0,
  },
  {
    name: 'fencing',
    fault: FAULTS.fencedBeforeCommit,
    failures: ['commit ProducerFencedException close'],
    restarts: 1,
  },
  {
    name: 'a lost commit response',
    fault: FAULTS.endTxnLost,
    settings: ['max.block.ms=5000'],
    failures: ['commit TimeoutException commit'],
    restarts: 0,
  },
];

describe.concurrent("the consumer recipe on Apache's clients", () => {
  it.for(CONSUMER_CASES)('commits each output once with $name', (testCase) =>
    Scenario.run({ output: 'payments', inputPartitions: 2 }, async (scenario) => {
      const { cluster } = scenario;
      const [input, group] = [scenario.name('orders'), scenario.name('payments')];
      await cluster.write(input, ['a', 'b', 'c'], 0);
      await cluster.write(input, ['d', 'e'], 1);
      if (testCase.fault) await inject(scenario, testCase.fault);
      const recipe = loadJavaRecipe(await javaRecipeCode('consumer'));
      const stop = new AbortController();
      let restarts = 0;

      async function supervise(): Promise<void> {
        const application = await scenario.startApplication();
        const producer = await bridge.createProducer(application, testCase);
        const consumer = await bridge.createConsumer(application);
        try {
          await recipe.run(producer, consumer, ({ value }) => [{ value }], stop.signal);
        } catch {
          application.exit();
          // On a busy machine, the init can exceed the short timeout.
          if (scenario.calls.some(({ operation }) => operation === 'begin')) restarts++;
          await supervise();
        }
      }

      const ended = supervise();
      try {
        await waitUntil(
          'all input is committed',
          async () => (await cluster.committedOffset(group, input)) === 5,
        );
      } finally {
        stop.abort();
      }
      await ended;

      const calls = scenario.calls.filter(({ operation }) => operation !== 'init');
      const failures = calls.flatMap(({ operation, failed, error }, index) =>
        failed ? `${operation} ${(error as Error).name} ${calls[index + 1]?.operation}` : [],
      );
      expect({ failures, restarts }).toEqual({ failures: testCase.failures, restarts: testCase.restarts });
      expect((await scenario.delivered()).toSorted()).toEqual(['a', 'b', 'c', 'd', 'e']);
    }),
  );
});

it.concurrent(
  "the outbox recipe on Apache's producer sets aside a row without a key on a compacted topic",
  () =>
    Scenario.run({ isCompacted: true }, async (scenario) => {
      const table = new OutboxTable(scenario.outputTopic, ['a', 'b', 'c']).withKeys(['a', null, 'c']);
      const application = await scenario.startApplication();
      const globals = {
        process: application.signals,
        console: { error: () => undefined },
        require: createRequire(import.meta.url),
      };
      const recipe = loadJavaRecipe(await javaRecipeCode('outbox'), globals);
      const ended = recipe.relay(table, () => bridge.createProducer(application, {}));
      try {
        await waitUntil('no row is pending', () => table.rows.length === 0);
      } finally {
        application.signals.emit('SIGTERM');
      }
      await ended;

      expect([await scenario.delivered(), table.idsSetAside]).toEqual([['a', 'c'], [1]]);
    }),
);
