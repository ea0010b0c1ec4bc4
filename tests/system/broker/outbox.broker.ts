// The outbox recipe, with a table in memory. tests/docs/guide/outbox.test.ts has the failures of the
// database.

import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { OutboxTable, type Relay } from '../../harness/outbox-table.ts';
import { sampleOf } from '../../harness/thoroughness.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, IS_EXTRA } from './clients/index.ts';
import { recipeFor } from './correct-programs.ts';
import { FAULTS, inject, type Fault } from './harness/faults.ts';
import { loadProgram } from './harness/program.ts';
import { MAX_RECORD_BYTES, Scenario } from './harness/scenario.ts';
import { waitUntil } from '../../harness/wait.ts';

const VALUES = ['a', 'b', 'c', 'd', 'e', 'f'];
const BATCH_SIZE = 3;

const OUTAGE: Fault = {
  name: 'No request reaches the broker for 30 seconds',
  arm(scenario, strike) {
    scenario.once('after begin', () => {
      const end = Date.now() + 30_000;
      scenario.intercept = () => (Date.now() < end ? { kind: 'lose-request' } : undefined);
      strike();
      return Promise.resolve();
    });
  },
};

const SLOW_REQUESTS: Fault = {
  name: 'Each response takes longer than the pause between polls',
  arm(scenario, strike) {
    scenario.intercept = () => {
      strike();
      return { kind: 'delay-response', until: sleep(700) };
    };
  },
};

const COMMITS_IN_DOUBT: readonly Fault[] = [FAULTS.endTxnLost, FAULTS.endTxnLostOnce, FAULTS.endTxnLate];
const OTHER_FAULTS = [
  FAULTS.produceLostOnce,
  FAULTS.produceLate,
  FAULTS.fencedBeforeSend,
  FAULTS.fencedBeforeCommit,
  FAULTS.topicDenied,
  OUTAGE,
  SLOW_REQUESTS,
  FAULTS.produceLost,
];

/** Runs the relay until the table is empty, and returns the committed records as `id value`. */
async function relayAll(scenario: Scenario, client: TestClient, table: OutboxTable): Promise<string[]> {
  const application = await scenario.startApplication();
  const { relay } = await loadProgram(application, client, recipeFor(client, 'outbox'));
  const ended = (relay as Relay)(table);
  try {
    await waitUntil('no row is pending', () => table.rows.length === 0);
  } finally {
    application.signals.emit('SIGTERM');
  }
  await ended;
  const records = await scenario.cluster.committedRecords(scenario.outputTopic);
  return records.map(({ headers, value }) => `${String(headers?.['outbox-id'])} ${String(value).trim()}`);
}

describe.concurrent.each(CLIENTS)('the outbox recipe with $name', (client) => {
  const faults = [...COMMITS_IN_DOUBT, ...OTHER_FAULTS];

  it.for(sampleOf(faults, IS_EXTRA ? 1 : faults.length, CLIENTS.indexOf(client)))(
    'loses no row: $name',
    (fault) =>
      Scenario.run({}, async (scenario) => {
        const table = new OutboxTable(scenario.outputTopic, VALUES, BATCH_SIZE);
        const injection = await inject(scenario, fault);
        const records = await relayAll(scenario, client, table);
        const failedCommits = scenario.calls.filter(
          ({ operation, failed }) => operation === 'commit' && failed,
        );
        const batchesInDoubt = COMMITS_IN_DOUBT.includes(fault) ? failedCommits.length : 0;

        expect(injection.hasStruck()).toBe(true);
        expect([...new Set(records)]).toEqual(VALUES.map((value, id) => `${id} ${value}`));
        expect(records.length).toBeLessThanOrEqual(VALUES.length + batchesInDoubt * BATCH_SIZE);
        expect(table.idsSetAside).toEqual([]);
      }),
  );

  const sendFaults = [FAULTS.produceLostOnce, FAULTS.produceLost, FAULTS.produceLate];

  it.for(sampleOf(sendFaults, IS_EXTRA ? 1 : sendFaults.length))(
    'sends a batch for several partitions once, in the order of each key: $name',
    (fault) =>
      Scenario.run({ partitions: 3 }, async (scenario) => {
        // A row's value is its key, except for the rows without one.
        const values = [...VALUES, ...VALUES, ...VALUES];
        const table = new OutboxTable(scenario.outputTopic, [...values, 'none', 'none']).withKeys(values);
        const expected = table.rows.map(({ id, value }) => `${id} ${value}`);
        const byKey = (records: string[]) =>
          VALUES.map((key) => records.filter((record) => record.endsWith(` ${key}`)));
        const injection = await inject(scenario, fault);
        const records = await relayAll(scenario, client, table);

        expect(injection.hasStruck()).toBe(true);
        expect(records.toSorted()).toEqual(expected.toSorted());
        expect(byKey(records)).toEqual(byKey(expected));
      }),
  );

  const sizes = [
    { name: 'one row exceeds the limit of the topic', bytes: [1, 2 * MAX_RECORD_BYTES, 1], aside: [1] },
    { name: "one row exceeds librdkafka's own limit", bytes: [1, 1, 1_100_000, 1], aside: [2] },
    { name: 'only the batch is too large', bytes: VALUES.map(() => MAX_RECORD_BYTES / 2), aside: [] },
  ];

  it.for(sampleOf(sizes, IS_EXTRA ? 1 : sizes.length))(
    'sets aside only oversized rows: $name',
    ({ bytes, aside }) =>
      Scenario.run({}, async (scenario) => {
        const table = new OutboxTable(
          scenario.outputTopic,
          bytes.map((size) => 'a'.padEnd(size)),
        );
        const others = [...bytes.keys()].filter((id) => !aside.includes(id));

        expect(await relayAll(scenario, client, table)).toEqual(others.map((id) => `${id} a`));
        expect(table.idsSetAside).toEqual(aside);
      }),
  );

  it.runIf(client.profile === 'rdkafka')('sets aside a row with a header that the client would cut', () =>
    Scenario.run({}, async (scenario) => {
      const table = new OutboxTable(scenario.outputTopic, ['a', 'b', 'c']);
      Object.assign(table.rows[1] ?? {}, { headers: { trace: 'a\0b' } });

      expect(await relayAll(scenario, client, table)).toEqual(['0 a', '2 c']);
      expect(table.idsSetAside).toEqual([1]);
    }),
  );

  it('sets aside a row without a key on a compacted topic', () =>
    Scenario.run({ isCompacted: true }, async (scenario) => {
      const table = new OutboxTable(scenario.outputTopic, ['a', 'b', 'c']).withKeys(['a', null, 'c']);

      expect(await relayAll(scenario, client, table)).toEqual(['0 a', '2 c']);
      expect(table.idsSetAside).toEqual([1]);
    }));
});
