// Runs the examples of docs/runner.md, with the real kafkajs producer on brokers in memory.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { compiledProgram } from '../../harness/oracle/program.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import { KafkajsCluster, REQUEST_TIMED_OUT } from '../../harness/runner/kafkajs-cluster.ts';
import { exampleFile, RUNNER_SPECIFIER, runnerExports } from '../../harness/runner/runners.ts';

type Call = (...args: unknown[]) => Promise<unknown>;

const text = readFileSync(path.join(import.meta.dirname, '../../../docs/runner.md'), 'utf8');
const messages = [
  { key: '0', value: 'a' },
  { key: '1', value: 'b' },
];

const codeUnder = (heading: string, index = 0) => blocksUnder(text, heading)[index]?.code ?? '';

/** The first example's runner, which later examples use. */
const SET_UP = codeUnder('Options').replace(/^export[^]*/m, '');

const ABORTS_ON_PURPOSE = `class OutOfStock extends Error {}

/** Resolves to whether the order is published. */
export async function publish(messages, reserveStock) {
  try {
    await runner.run(async (transaction) => {
      await transaction.send({ topic: 'orders', messages });
      if (!(await reserveStock())) throw new OutOfStock();
    });
    return true;
  } catch (error) {
    if (error instanceof OutOfStock) return false;
    throw error;
  }
}
`;

function example(code: string) {
  const cluster = new KafkajsCluster();
  const kafkajs = {
    Kafka: function () {
      return { producer: () => cluster.producer() };
    },
  };
  const { exports } = compiledProgram('guide.js', code).instantiate({
    require: (specifier) => (specifier === RUNNER_SPECIFIER ? runnerExports('kafkajs') : kafkajs),
    process,
    console,
  });
  return { cluster, ...(exports as { publish: Call; health: Call; runner: { run: Call }; sent: unknown[] }) };
}

it('publishes unless the signal is aborted', async () => {
  const { cluster, publish } = example(codeUnder('Options'));
  await publish(messages);

  await expect(publish(messages, AbortSignal.abort('gone'))).rejects.toBe('gone');
  expect(cluster.committed).toEqual(['orders 0 a', 'orders 1 b']);
});

it.each([
  ['Abort on purpose', ABORTS_ON_PURPOSE],
  ['Health check', codeUnder('Health check')],
])('%s passes the strict preset with that runner', (_, program) => {
  const code = SET_UP + program;

  expect(new Linter().verify(code, plugin.configs.strict, exampleFile({ code, language: 'js' }))).toEqual([]);
});

it('aborts on purpose', async () => {
  const { cluster, publish } = example(SET_UP + ABORTS_ON_PURPOSE);

  expect([await publish(messages, () => false), await publish(messages, () => true)]).toEqual([false, true]);
  expect(cluster.committed).toEqual(['orders 0 a', 'orders 1 b']);
});

it('checks the health of the cluster', async () => {
  const { cluster, health } = example(SET_UP + codeUnder('Health check'));
  expect(await health()).toEqual({ status: 'up' });
  expect(cluster.committed).toEqual(['health 0 ping']);
  cluster.respond = () => REQUEST_TIMED_OUT;

  expect(await health()).toEqual({ status: 'down', reason: 'producer-retriable' });
});

it('mocks the runner and the producer', async () => {
  const record = { topic: 'orders', messages };
  const work = ({ send }: { send: Call }) => send(record);
  const { runner, sent } = example(codeUnder('Mocks'));
  await runner.run(work);

  expect(sent).toEqual([record]);
  await expect(example(codeUnder('Mocks', 1)).runner.run(work)).rejects.toMatchObject({
    outcome: 'in-doubt',
  });
});
