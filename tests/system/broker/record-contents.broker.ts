// The recipes and the runner's consumers must write the records that they are given, with all their fields,
// and no others.

import { describe, expect, it } from 'vitest';
import { CLIENTS, clientsOf } from './clients/index.ts';
import { CORRECT_PROGRAMS, recipeFor, runnerProgramsFor } from './correct-programs.ts';
import { FAULTS, inject } from './harness/faults.ts';
import { loadProgram } from './harness/program.ts';
import { Scenario } from './harness/scenario.ts';
import { supervise } from './harness/workloads.ts';

const bytes = (text: string): Buffer => Buffer.from(text);
const BINARY = Buffer.from([0xff, 0, 1]);
const AN_HOUR_AGO = String(Date.now() - 3_600_000);

const outputOf = ({ cluster, outputTopic }: Scenario) => cluster.committedRecords(outputTopic);

async function refuseOldRecordsUntilAbort(scenario: Scenario): Promise<void> {
  const { cluster, outputTopic } = scenario;
  await cluster.replaceSettings(outputTopic, [{ name: 'message.timestamp.before.max.ms', value: '600000' }]);
  scenario.once('before abort', () => cluster.replaceSettings(outputTopic, []));
}

// A stall of the machine can fail a good call.
describe.concurrent.each(
  CLIENTS.flatMap((client) => (['publisher', 'retry'] as const).map((recipe) => ({ client, recipe }))),
)('the $recipe recipe on $client.name', { retry: 2 }, ({ client, recipe }) => {
  const isPlatformatic = client.profile === 'platformatic';
  const toTimestamp = isPlatformatic ? BigInt : client.profile === 'rdkafka' ? Number : String;

  async function start(scenario: Scenario) {
    const { publish } = await loadProgram(
      await scenario.startApplication(),
      client,
      recipeFor(client, recipe),
    );
    return publish as (messages: object[]) => Promise<void>;
  }

  it('keeps the partition, headers, timestamp, binary values and tombstones', () =>
    Scenario.run({ partitions: 3 }, async (scenario) => {
      const publish = await start(scenario);
      // The second attempt must send the same as the first.
      if (recipe === 'retry') await refuseOldRecordsUntilAbort(scenario);
      const value = 'a';
      const headers = { type: 'created', trace: bytes('7') };
      await publish([
        { partition: 0, key: 'k', value, headers, timestamp: toTimestamp(AN_HOUR_AGO) },
        { partition: 1, key: 'k', value: null },
        { partition: 2, value: BINARY },
      ]);

      if (recipe === 'retry') expect(scenario.calls.some(({ failed }) => failed)).toBe(true);
      expect((await outputOf(scenario)).sort((a, b) => a.partition - b.partition)).toMatchObject([
        {
          partition: 0,
          key: bytes('k'),
          value: bytes(value),
          headers: { type: bytes('created'), trace: bytes('7') },
          timestamp: AN_HOUR_AGO,
        },
        { partition: 1, key: bytes('k'), value: null },
        { partition: 2, key: null, value: BINARY },
      ]);
    }));

  it('commits a record without a key once, and without one, if the client sends it again', () =>
    Scenario.run({ partitions: 3 }, async (scenario) => {
      const publish = await start(scenario);
      const injection = await inject(scenario, FAULTS.produceLostOnce);
      await publish([{ value: 'a' }]);

      expect(injection.hasStruck()).toBe(true);
      expect(await outputOf(scenario)).toMatchObject([{ key: null, value: bytes('a') }]);
    }));

  it('does not silently skip a record whose partition does not exist', () =>
    Scenario.run({}, async (scenario) => {
      const publish = await start(scenario);
      const [{ status }] = await Promise.allSettled([
        publish([{ value: 'a' }, { value: 'b', partition: 7 }]),
      ]);
      await publish([{ value: 'c' }]);

      // Platformatic takes the number modulo the partition count.
      expect([status, await scenario.delivered()]).toEqual(
        isPlatformatic ? ['fulfilled', ['a', 'b', 'c']] : ['rejected', ['c']],
      );
    }));
});

describe.concurrent.each(
  clientsOf('rdkafka').flatMap((client) =>
    (['publisher', 'retry'] as const).map((recipe) => ({ client, recipe })),
  ),
)('the headers of the $recipe recipe on $client.name', { retry: 2 }, ({ client, recipe }) => {
  const sendsBuffers = client.name !== 'node-rdkafka';

  it('arrive unchanged, or their call is refused at its first attempt', () =>
    Scenario.run({}, async (scenario) => {
      const program = await loadProgram(await scenario.startApplication(), client, recipeFor(client, recipe));
      const publish = program['publish'] as (messages: object[]) => Promise<void>;
      const texts = { text: 'größe', empty: '', utf8: bytes('\uFEFF\uFFFD€') };
      const binary = [{ id: Buffer.from([0xff, 1]) }, { id: Buffer.from([0, 0, 0, 7]) }];
      const others = [
        { id: 'a\0b' },
        { 'i\0d': 'a' },
        { id: undefined },
        { id: null },
        { id: new Uint8Array(1) },
      ];
      const [sent, refused] = sendsBuffers ? [[texts, ...binary], others] : [[texts], [...binary, ...others]];
      const results = await Promise.allSettled(
        [...refused, ...sent].map((headers) => publish([{ value: 'a' }, { value: 'b', headers }])),
      );

      expect(results).toMatchObject([
        ...refused.map((headers) => ({
          reason: { message: `The client cannot send the header ${Object.keys(headers).join()} unchanged` },
        })),
        ...sent.map(() => ({ status: 'fulfilled' })),
      ]);
      expect(scenario.calls.filter(({ operation }) => operation === 'begin')).toHaveLength(results.length);
      expect((await outputOf(scenario)).map(({ headers }) => headers)).toEqual(
        sent.flatMap((headers) => [
          {},
          Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, Buffer.from(value)])),
        ]),
      );
    }));
});

describe.concurrent.each(CORRECT_PROGRAMS.filter(({ carriesOffsets }) => carriesOffsets))(
  '$name',
  ({ client, program }) => {
    it('keeps the headers, timestamp, empty values and tombstones', () =>
      Scenario.run({ output: 'payments', inputPartitions: 2 }, async (scenario) => {
        const common = { key: bytes('k'), timestamp: AN_HOUR_AGO };
        const records = [
          { ...common, value: BINARY, headers: { type: bytes('created'), via: [bytes('a'), bytes('b')] } },
          { ...common, value: null, headers: { type: bytes('deleted') } },
          { ...common, value: bytes('') },
        ];
        const binary = client.name === 'node-rdkafka' ? [] : [{ value: bytes('a'), headers: { id: BINARY } }];
        // The output topic has no partition 1.
        const input = [...records, ...binary].map((one) => ({ ...one, partition: 1 }));
        await scenario.cluster.writeTransactions(scenario.name('orders'), [['commit', input]]);
        await supervise(scenario, client, program)(input.length);

        expect(await outputOf(scenario)).toMatchObject([...records, ...binary]);
      }));

    // The reason why the manual requires Platformatic 2.15.0.
    const deliversAborted = client.name === 'Platformatic 1';

    it(
      deliversAborted ? 'commits aborted input, because of a bug in the client' : 'skips aborted input',
      () =>
        Scenario.run({ output: 'payments' }, async (scenario) => {
          await scenario.cluster.writeTransactions(scenario.name('orders'), [
            ['abort', [{ value: 'aborted-1' }]],
            ['commit', [{ value: 'a' }]],
            ['abort', [{ value: 'aborted-2' }]],
            ['commit', [{ value: 'b' }]],
          ]);
          // Each transaction's marker takes an offset too, so the last record is at 6.
          await supervise(scenario, client, program)(7);

          expect(await scenario.delivered()).toEqual(deliversAborted ? ['aborted-1', 'a', 'b'] : ['a', 'b']);
        }),
    );
  },
);

describe.concurrent.each(CLIENTS.filter(({ name }) => name === 'node-rdkafka'))(
  'an input with a binary header, which $name cannot send,',
  (client) => {
    const INPUT = [
      { value: 'a' },
      { value: 'b', headers: { id: Buffer.from([0xff, 1]) } },
      { value: 'c', headers: { id: Buffer.from([0, 7]) } },
      { value: 'd' },
    ];

    it('is set aside by the consumer recipe', () =>
      Scenario.run({ output: 'payments' }, async (scenario) => {
        const [input, setAside] = [scenario.name('orders'), scenario.name('payments-oversized')];
        await scenario.cluster.createTopics([{ topic: setAside }]);
        await scenario.cluster.writeTransactions(input, [['commit', INPUT]]);
        await supervise(scenario, client, recipeFor(client, 'consumer'))(INPUT.length);

        expect(await scenario.delivered()).toEqual(['a', 'd']);
        expect(await scenario.cluster.readCommitted(setAside)).toEqual([`${input}:0:1`, `${input}:0:2`]);
      }));

    it.for(runnerProgramsFor(client, 'Consume, transform, produce'))(
      "stops the runner's consumer",
      (program) =>
        Scenario.run({ output: 'payments' }, async (scenario) => {
          await scenario.cluster.writeTransactions(scenario.name('orders'), [['commit', INPUT]]);
          const { run } = await loadProgram(await scenario.startApplication(), client, program);

          await expect((run as () => Promise<void>)()).rejects.toThrow('Record 1 has a binary header');
          expect(await scenario.delivered()).toEqual(['a']);
        }),
    );
  },
);
