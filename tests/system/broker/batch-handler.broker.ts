// kafkajs's `heartbeat()` rejects during a rebalance, and Confluent's does not.
// The workers are processes with default settings.

import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { moduleFormsOf } from '../../../scripts/build/module-forms.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import { CONFLUENT_WORKER, HEARTBEAT_HANDLERS } from '../../harness/programs/heartbeats.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { signal, waitUntil } from '../../harness/wait.ts';
import { clientsOf } from './clients/index.ts';
import { startProcess, type Process } from './harness/process.ts';
import { readDocument } from './harness/program.ts';
import { MAX_RECORD_BYTES, Scenario } from './harness/scenario.ts';

/** Each write has 400 records. */
const WRITES = IS_EXHAUSTIVE ? 30 : 2;
const OPTIONS = { output: 'payments', inputPartitions: 2 } as const;

async function documentedHandler(): Promise<string> {
  const [block] = blocksUnder(readDocument('docs/recipes/kafkajs.md'), 'A batch handler');
  return (await moduleFormsOf(block?.code ?? '')).js;
}

const startWorker = async (scenario: Scenario, code: string, instance: string): Promise<Process> =>
  startProcess(await scenario.startApplication(instance), 'main.mjs', {
    'main.mjs': `${code}\nawait run();`,
  });

interface Outcome {
  /** The logs of the workers that have exited. */
  readonly exits: readonly string[];
  readonly hasAborted: boolean;
  readonly isEachCommittedOnce: boolean;
}

/** A second worker joins while the first is in a transaction. Ends when all is committed, or one exits. */
const outcomeOfRebalance = (code: string): Promise<Outcome> =>
  Scenario.run(OPTIONS, async (scenario) => {
    const { cluster } = scenario;
    const [input, group] = [scenario.name('orders'), scenario.name('payments')];
    const inputs: string[] = [];
    for (let write = 0; write < WRITES; write++) {
      const values = Array.from({ length: 400 }, (_, index) => `${write}-${index}`);
      // The padding keeps a fetched batch small enough to end within the transaction's time-out.
      await cluster.write(
        input,
        values.map((value) => value.padEnd(1000)),
        write % 2,
      );
      inputs.push(...values);
    }

    // Slow sends keep the first worker in a transaction until the rebalance is over.
    const sending = signal();
    let isSlow = true;
    let hasAborted = false;
    scenario.intercept = (api, request) => {
      // In kafkajs's EndTxn, the last byte says whether to commit.
      if (api === 'EndTxn' && request.at(-1) === 0) hasAborted = true;
      if (api !== 'Produce' || !isSlow) return undefined;
      sending.fire();
      return { kind: 'delay-response', until: sleep(200) };
    };
    const first = await startWorker(scenario, code, 'a');
    await Promise.race([sending.done, first.closed]);
    const exits: string[] = [];
    for (const worker of [first, await startWorker(scenario, code, 'b')]) {
      void worker.closed.then(() => exits.push(worker.log()));
    }

    await waitUntil(
      'both are members',
      async () => exits.length > 0 || (await cluster.stableMembers(group)) === 2,
    );
    isSlow = false;
    await waitUntil(
      'all input is committed',
      async () => exits.length > 0 || (await cluster.committedOffset(group, input)) === inputs.length,
    );
    if (exits.length > 0) return { exits: [...exits], hasAborted, isEachCommittedOnce: false };
    const delivered = await cluster.readCommitted(scenario.outputTopic);
    return {
      exits: [...exits],
      hasAborted,
      isEachCommittedOnce: delivered.sort().join() === inputs.sort().join(),
    };
  });

const SURVIVED: Outcome = { exits: [], hasAborted: true, isEachCommittedOnce: true };

/** The exit code of a worker, and what it has committed, if the broker refuses its second record. */
const outcomeOfFailedSend = (code: string): Promise<unknown[]> =>
  Scenario.run(OPTIONS, async (scenario) => {
    await scenario.cluster.write(scenario.name('orders'), ['a', 'b'.padEnd(2 * MAX_RECORD_BYTES), 'c']);
    const worker = await startWorker(scenario, code, 'a');
    const exitCode = await worker.exitCode();
    // The open transaction would hold up the reader.
    scenario.transactionalIds.add(scenario.name('payments-a'));
    scenario.transactionalIds.add(scenario.name(`payments-${scenario.name('orders')}-0`));
    return [exitCode, worker.log().includes('larger than the max'), await scenario.delivered()];
  });

// A stall of the machine can time a request out, which ends a worker.
describe.concurrent.each(clientsOf('kafkajs'))('a batch handler with $name', { retry: 2 }, () => {
  it("from the client's page survives a rebalance", async () => {
    expect(await outcomeOfRebalance(await documentedHandler())).toEqual(SURVIVED);
  });

  it("from the client's page exits after a failed send", async () => {
    expect(await outcomeOfFailedSend(await documentedHandler())).toEqual([1, true, []]);
  });

  describe.runIf(IS_EXHAUSTIVE)('that is corrected', () => {
    it('as the help says survives a rebalance', async () => {
      expect(await outcomeOfRebalance(HEARTBEAT_HANDLERS.followingTheHelp)).toEqual(SURVIVED);
    });

    it('as the help says exits after a failed send', async () => {
      expect(await outcomeOfFailedSend(HEARTBEAT_HANDLERS.followingTheHelp)).toEqual([1, true, []]);
    });

    it('by an exit after any error ends at a rebalance', async () => {
      const { exits } = await outcomeOfRebalance(HEARTBEAT_HANDLERS.alwaysExiting);

      expect(exits).toEqual([expect.stringContaining('REBALANCE_IN_PROGRESS')]);
    });
  });
});

describe.concurrent.each(clientsOf('confluent'))('a batch handler with $name', { retry: 2 }, () => {
  it('that exits after any error survives a rebalance', async () => {
    expect(await outcomeOfRebalance(CONFLUENT_WORKER)).toMatchObject({
      exits: [],
      isEachCommittedOnce: true,
    });
  });
});
