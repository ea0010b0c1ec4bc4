/* The publisher and the retry for the Java client's API, on Apache's own producer. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { javaRecipeCode, loadJavaRecipe } from '../harness/java-recipes.js';
import { JavaBridge, type JavaOptions } from './clients/java.js';
import { FAULTS, inject, type Fault } from './harness/faults.js';
import { Scenario } from './harness/scenario.js';
import { eventually } from './harness/wait.js';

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
      await eventually('the producer works', () => publisher.publish([WARM_UP]));
      scenario.calls.length = 0;

      const injection = fault && (await inject(scenario, fault));
      const struck = 'struck'.padEnd(fault?.recordBytes ?? 0, '.');
      const [{ status }] = await Promise.allSettled([publisher.publish([struck])]);
      const calls = scenario.calls.map(({ operation, failed }) => (failed ? `${operation}!` : operation));
      await injection?.end();
      await publisher.publish(['next']);
      await publisher.close();

      const delivered = (await scenario.delivered()).filter((value) => value !== WARM_UP);
      expect({ calls: calls.join(' '), isCommitted: status === 'fulfilled' }).toEqual(expected);
      expect(delivered).toEqual(expected.isCommitted ? [struck, 'next'] : ['next']);
    }),
  );
});
