// A process that publishes through a runner, with overlapping calls, until its standard input ends. It prints
// one line for each call, closes the runner, and must then exit by itself.

import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { CLIENTS, type ClientName, type ClusterClient } from './clients.ts';

export interface ServiceOptions {
  /** Also the transactional id. */
  readonly name: ClientName;
  readonly brokers: string[];
  readonly topic: string;
  /** The runner's module. */
  readonly file: string;
}

export interface Call {
  readonly values: readonly string[];
  /** `thrown`: the work threw on purpose, and `run` rejected with that error. */
  readonly outcome: 'committed' | 'thrown' | 'aborted' | 'in-doubt';
}

interface Runner {
  run(work: (transaction: unknown) => Promise<void>): Promise<void>;
  close(): Promise<void>;
}

const { name, brokers, topic, file } = JSON.parse(process.argv[2] ?? '') as ServiceOptions;
const client: ClusterClient = CLIENTS[name];
const url = pathToFileURL(file);
const { createTransactionRunner } = (await import(url.href)) as {
  createTransactionRunner: (createProducer: () => unknown) => Runner;
};
const runner = createTransactionRunner(() => client.createProducer(brokers, name));

async function publish(number: number): Promise<void> {
  const keyed = ['a', 'b', 'c', 'd', 'e', 'f'].map((key) => ({ key, value: `${name} ${number} ${key}` }));
  const keyless = [1, 2, 3, 4].map((index) => ({ value: `${name} ${number} ${index}` }));
  const sends = number % 2 === 0 ? [keyed, keyless] : [[...keyless, ...keyed]];
  // Read first: Confluent's client changes the messages that it gets.
  const values = sends.flat().map(({ value }) => value);
  const own = new Error('The work fails');
  let outcome: Call['outcome'] = 'committed';
  try {
    await runner.run(async (transaction) => {
      await Promise.all(sends.map((messages) => client.send(transaction, topic, messages)));
      if (number % 11 === 10) throw own;
    });
  } catch (error) {
    if (error !== own && (error as Error).name !== 'TransactionError') throw error;
    outcome = error === own ? 'thrown' : (error as Call).outcome;
  }
  console.log(JSON.stringify({ values, outcome } satisfies Call));
}

process.stdin.resume();
for (let number = 0; !process.stdin.readableEnded; number += 3) {
  await Promise.all([number, number + 1, number + 2].map(publish));
  await sleep(300);
}
await runner.close();
