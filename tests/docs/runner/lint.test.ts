import path from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { project } from '../../harness/temporary-project.ts';
import { lint } from '../../harness/lint.ts';
import { FORMS, printed } from './printed.ts';
import { DIALECTS } from '../../harness/runner/programs.ts';
import { RUNNER_CLIENTS, type RunnerClient } from '../../harness/runner/runners.ts';

/** The reports of `strict` on a program which imports the printed runner, each with the rest of its line. */
async function reportsOn(client: RunnerClient, form: (typeof FORMS)[number], body: string) {
  const cwd = project({ 'package.json': '{}', [`transaction-runner.${form}`]: await printed(client, form) });
  const code = `${DIALECTS[client].head}
    import { createTransactionRunner } from './transaction-runner.${form === 'cjs' ? 'cjs' : 'js'}';
    const runner = createTransactionRunner(createProducer);
    ${body}`;
  return new Linter({ cwd })
    .verify(
      code,
      [{ files: ['**/*.js'], languageOptions: { parser } }, plugin.configs.strict],
      path.join(cwd, 'orders.js'),
    )
    .map(({ ruleId, message, line, column }) => ({
      rule: ruleId?.replace('kafka-transactions/', '') ?? message,
      text: code.split('\n')[line - 1]?.slice(column - 1),
    }));
}

const rulesReporting = async (...args: Parameters<typeof reportsOn>): Promise<string[]> =>
  (await reportsOn(...args)).map(({ rule }) => rule);

const MISTAKE = `async function publish(record) {
  const transaction = await new (require('kafkajs').Kafka)({}).producer({ transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 }).transaction();
  transaction.send(record);
  await transaction.commit();
}
publish();`;

it('the code of a runner from 0.4.0 is checked', async () => {
  const head = (await printed('kafkajs', 'cjs')).split('\n', 2).join('\n');

  expect(lint(`${head}\n${MISTAKE}`, 'transaction-runner.cjs').map(({ rule }) => rule)).toContain(
    'no-floating-transaction-call',
  );
});

const publishing = (body: string): string =>
  `export const publish = (value) => runner.run(async (transaction) => { ${body} });`;

describe.each(RUNNER_CLIENTS)('the runner for %s', (client) => {
  const { send } = DIALECTS[client];

  describe.each(FORMS)('as %s', (form) => {
    it('is not checked itself', async () => {
      expect(lint(`${await printed(client, form)}${MISTAKE}`, `transaction-runner.${form}`)).toEqual([]);
    });

    it('is clean in a route, whose calls overlap and repeat', async () => {
      const route = `import express from 'express';
        express().post('/orders', async ({ body: value }, response) => {
          await runner.run((transaction) => ${send});
          response.end();
        });`;

      expect(await rulesReporting(client, form, route)).toEqual([]);
    });

    it('reports a resend in the work at the second send', async () => {
      const body = publishing(`try { await ${send}; } catch { await ${send}; }`);

      expect(await reportsOn(client, form, body)).toEqual([
        { rule: 'no-transactional-send-retry', text: `${send}; } });` },
      ]);
    });
  });

  it('is clean without its head comment', async () => {
    expect(lint((await printed(client, 'ts')).replace(/^(?:\/\/.*\n)+/, ''), 'runner.ts')).toEqual([]);
  });

  it('is clean under calls that all start at once', async () => {
    const body = `export const publish = (values) => Promise.all(values.map((value) => runner.run((transaction) => ${send})));`;

    expect(await rulesReporting(client, 'ts', body)).toEqual([]);
  });

  it('does not hide a retry of work that is in doubt', async () => {
    const retrying = (test: string): string => `export async function publish(value) {
      for (let attempt = 1; ; attempt += 1) {
        try {
          return await runner.run((transaction) => ${send});
        } catch (error) {
          if (attempt === 3${test}) throw error;
        }
      }
    }`;

    expect(await rulesReporting(client, 'ts', retrying(''))).toEqual(['no-replay-after-commit']);
    expect(await rulesReporting(client, 'ts', retrying(` || error.outcome !== 'aborted'`))).toEqual([]);
  });
});

describe('a mistake in the work of the kafkajs runner', () => {
  const { send } = DIALECTS.kafkajs;

  it.each([
    ['no-floating-transaction-call', publishing(`${send};`)],
    [
      'no-dead-error-check',
      publishing(
        `try { await ${send}; } catch (error) { if (error.type === 'PRODUCER_FENCED') process.exit(1); throw error; }`,
      ),
    ],
    ['valid-transaction-call', publishing(`await transaction.sendOffsets({ topics: [] });`)],
    [
      'require-next-offset',
      `await kafka.consumer({ groupId: 'payments' }).run({
        autoCommit: false,
        eachMessage: ({ topic, partition, message }) =>
          runner.run((transaction) =>
            transaction.sendOffsets({ consumerGroupId: 'payments', topics: [{ topic, partitions: [{ partition, offset: message.offset }] }] }),
          ),
      });`,
    ],
  ])('is reported by %s', async (rule, body) => {
    expect(await rulesReporting('kafkajs', 'ts', body)).toEqual([rule]);
  });
});
