// Runs one transaction into a fault with a bare client, and finds the mildest step that gets the next record
// delivered.

import type { Operation } from '../../../../src/taxonomy/index.ts';
import type { TestClient, TestProducer, TestTransaction } from '../clients/client.ts';
import { inject, type Fault } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { eventually } from '../../../harness/wait.ts';

type Step = 'commit again' | 'abort' | 'next transaction' | 'second next transaction';

export interface Observation {
  /** The first error that the application saw; undefined if the client hid the fault. */
  readonly failure: { readonly operation: Operation; readonly error: unknown } | undefined;
  /** What succeeded on the same producer afterwards, in order. */
  readonly steps: readonly Step[];
  /** What a `read_committed` consumer got, of `struck`, `same-producer` and `new-producer`. */
  readonly delivered: readonly string[];
}

export const succeeds = (promise: Promise<unknown>): Promise<boolean> =>
  promise.then(
    () => true,
    () => false,
  );

/** Commits one record in a transaction of its own. */
export async function publish(producer: TestProducer, value: string): Promise<void> {
  const transaction = await producer.begin();
  await transaction.send(value);
  await transaction.commit();
}

/** Tries to commit one record, and aborts if that fails. */
export async function publishes(producer: TestProducer, value: string): Promise<boolean> {
  let transaction: TestTransaction | undefined;
  try {
    transaction = await producer.begin();
    await transaction.send(value);
    await transaction.commit();
    return true;
  } catch {
    if (transaction) await succeeds(transaction.abort());
    return false;
  }
}

/**
 * A producer that has committed one record, `warm-up`, so that it is initialised and its connections are
 * open.
 */
export function warmProducer(scenario: Scenario, client: TestClient): Promise<TestProducer> {
  return eventually('a first transaction is committed', async () => {
    const producer = await client.connect(await scenario.startApplication());
    await publish(producer, 'warm-up');
    return producer;
  });
}

export async function observe(scenario: Scenario, client: TestClient, fault: Fault): Promise<Observation> {
  let producer = fault.strikesAtStart ? undefined : await warmProducer(scenario, client);
  let transaction: TestTransaction | undefined;
  let failure: Observation['failure'];

  const injection = await inject(scenario, fault);
  try {
    producer ??= await client.connect(await scenario.startApplication());
    transaction = await producer.begin();
    await transaction.send('struck'.padEnd(fault.recordBytes ?? 0));
    if (fault.needsOffsets) await transaction.sendOffsets();
    await transaction.commit();
  } catch (error) {
    const call = scenario.calls.findLast((one) => one.error === error);
    if (!call) throw error;
    failure = { operation: call.operation, error };
  }
  await injection.end();
  if (!injection.hasStruck()) throw new Error('The fault did not strike', { cause: failure?.error });

  const steps: Step[] = [];
  if (failure && transaction) {
    const { commit, abort } = transaction;
    // librdkafka may need longer than one call to reconnect.
    if (failure.operation === 'commit' && (await succeeds(commit().catch(commit).catch(commit)))) {
      steps.push('commit again');
    } else if (await succeeds(abort())) {
      steps.push('abort');
    }
  }
  if (producer) {
    if (await publishes(producer, 'same-producer')) steps.push('next transaction');
    else if (await publishes(producer, 'same-producer')) steps.push('second next transaction');
  }
  await eventually('a new producer commits', async () => {
    await publish(await client.connect(await scenario.startApplication()), 'new-producer');
  });

  const delivered = await scenario.delivered();
  return { failure, steps, delivered: delivered.filter((value) => value !== 'warm-up') };
}
