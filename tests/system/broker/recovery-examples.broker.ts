// The kafkajs examples of docs/recovery.md, with records without a key, two partitions and a lost response.
// kafkajs-settings.broker.ts shows what kafkajs does to such records unless they keep their partition.

import { describe, expect, it } from 'vitest';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import type { TestClient } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { recipeFor } from './correct-programs.ts';
import { FAULTS, inject } from './harness/faults.ts';
import { loadProgram, readDocument } from './harness/program.ts';
import { Scenario } from './harness/scenario.ts';

const VALUES = ['1', '2', '3'];

const codeUnder = (heading: string): string =>
  blocksUnder(readDocument('docs/recovery.md'), heading)[0]?.code ?? '';

const CREATE_PRODUCER = `import { Kafka } from 'kafkajs';
  const producer = new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'payments-0' });
  await producer.connect();`;

const payloadWith = (value: string): string =>
  `{ topic: 'orders', partition: 0, message: { offset: value, key: null, value: ${value} } }`;

/** Each example, with a `deliver(value)` that gives it one record. */
const examplesFor = (client: TestClient) =>
  [
    {
      heading: 'Records in a shared array',
      output: 'orders',
      before: recipeFor(client, 'publisher').code,
      deliver: '{ pending.push({ value }); return flush(); }',
    },
    {
      heading: 'A consumer',
      output: 'payments',
      before: CREATE_PRODUCER,
      deliver: `handle(producer, ${payloadWith('JSON.stringify({ amount: value })')})`,
    },
    {
      heading: 'A send that always fails',
      output: 'payments',
      before: '',
      deliver: `handle(${payloadWith('value')})`,
    },
  ] as const;

// A stall of the machine can fail a good call.
describe.concurrent.each(clientsOf('kafkajs'))('$name', { retry: 2 }, (client) => {
  it.for(examplesFor(client))('$heading commits each record once', ({ heading, output, before, deliver }) =>
    Scenario.run({ output, partitions: 2 }, async (scenario) => {
      const example = codeUnder(heading).replace("import { publish } from './publisher.js';", '');
      const code = `${before}\n${example}\nexport const deliver = (value) => ${deliver};`;
      const program = await loadProgram(await scenario.startApplication(), client, { language: 'ts', code });
      const injection = await inject(scenario, FAULTS.produceLostOnce);
      for (const value of VALUES) await (program['deliver'] as (value: string) => Promise<void>)(value);

      expect((await scenario.delivered()).sort()).toEqual(VALUES);
      expect(injection.hasStruck()).toBe(true);
    }),
  );
});
