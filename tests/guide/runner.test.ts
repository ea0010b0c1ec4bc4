// Runs the examples of docs/runner.md, with the real kafkajs producer on brokers in memory.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { compiledProgram } from '../oracle/program.js';
import { blocksUnder } from '../manual/rule-documents.js';
import { KafkajsCluster, REQUEST_TIMED_OUT } from '../runner/kafkajs-cluster.js';
import { RUNNER_SPECIFIER, runnerExports } from '../runner/runners.js';

type Call = (...args: unknown[]) => Promise<unknown>;

const text = readFileSync(path.join(import.meta.dirname, '../../docs/runner.md'), 'utf8');
const messages = [
  { key: '0', value: 'a' },
  { key: '1', value: 'b' },
];

function example(heading: string, index = 0) {
  const cluster = new KafkajsCluster();
  const kafkajs = {
    Kafka: function () {
      return { producer: () => cluster.producer() };
    },
  };
  const { exports } = compiledProgram('guide.js', blocksUnder(text, heading)[index]?.code ?? '').instantiate({
    require: (specifier) => (specifier === RUNNER_SPECIFIER ? runnerExports('kafkajs') : kafkajs),
    process,
    console,
  });
  return { cluster, ...(exports as { publish: Call; health: Call; runner: { run: Call }; sent: unknown[] }) };
}

it('publishes unless the signal is aborted', async () => {
  const { cluster, publish } = example('Options');
  await publish(messages);

  await expect(publish(messages, AbortSignal.abort('gone'))).rejects.toBe('gone');
  expect(cluster.committed).toEqual(['orders 0 a', 'orders 1 b']);
});

it('aborts on purpose', async () => {
  const { cluster, publish } = example('Abort on purpose');

  expect([await publish(messages, () => false), await publish(messages, () => true)]).toEqual([false, true]);
  expect(cluster.committed).toEqual(['orders 0 a', 'orders 1 b']);
});

it('checks the health of the cluster', async () => {
  const { cluster, health } = example('Health check');
  expect(await health()).toEqual({ status: 'up' });
  expect(cluster.committed).toEqual(['health 0 ping']);
  cluster.respond = () => REQUEST_TIMED_OUT;

  expect(await health()).toEqual({ status: 'down', reason: 'producer-retriable' });
});

it('mocks the runner and the producer', async () => {
  const record = { topic: 'orders', messages };
  const work = ({ send }: { send: Call }) => send(record);
  const { runner, sent } = example('Mocks');
  await runner.run(work);

  expect(sent).toEqual([record]);
  await expect(example('Mocks', 1).runner.run(work)).rejects.toMatchObject({ outcome: 'in-doubt' });
});
