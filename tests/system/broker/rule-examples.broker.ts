// What the incorrect examples on the rules' pages and in ./rule-examples do on a broker. Most correct ones
// are in correct-programs.broker.ts.
//
// To add a rule: take its examples with `ruleExamples`, and run them with `runUnderFault` (publishers) or
// `supervise` (pipelines).

import { describe, expect, it } from 'vitest';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, clientsOf } from './clients/index.ts';
import { runUnderFault, type Run } from './harness/failing-run.ts';
import { FAULTS, FENCED_BEFORE_ABORT, refusedEndTxn } from './harness/faults.ts';
import { ruleExamples, type Program } from './harness/program.ts';

const UNKNOWN_SERVER_ERROR = -1;

function example(rule: string, section: 'Incorrect' | 'Correct', client: TestClient, index = 0): Program {
  const found = ruleExamples(rule, section, client)[index];
  if (!found) throw new Error(`${rule} has no example ${index + 1} for ${client.name} under ${section}`);
  return found;
}

const failedAborts = ({ calls }: Run): number =>
  calls.filter(({ operation, failed }) => operation === 'abort' && failed).length;

// A stall of the machine adds a time-out to the injected fault; a wrong claim fails every attempt.
describe.concurrent('the examples of', { retry: 2 }, () => {
  describe('no-transactional-send-retry', () => {
    const incorrect = (client: TestClient) => example('no-transactional-send-retry', 'Incorrect', client);

    it.for(clientsOf('kafkajs'))('$name: a single record with a key is deduplicated', async (client) => {
      const run = await runUnderFault(client, incorrect(client), FAULTS.produceLost, ['a']);

      expect(run).toMatchObject({ outcome: 'returned', delivered: ['a'] });
    });

    it.for(clientsOf('confluent'))(
      '$name: every retry is refused and the transaction stays open',
      async (client) => {
        const run = await runUnderFault(client, incorrect(client), FAULTS.produceLate, ['a']);

        expect(run).toMatchObject({ outcome: 'rejected', delivered: [] });
        expect(run.calls.slice(2)).toMatchObject(Array(4).fill({ operation: 'send', failed: true }));
      },
    );

    it.for(clientsOf('rdkafka'))('$name: it retries for ever', async (client) => {
      const run = await runUnderFault(client, incorrect(client), FAULTS.produceLate, ['a']);

      expect(run).toMatchObject({ outcome: 'loops on send', delivered: [] });
    });

    it.for(clientsOf('platformatic'))('$name: the record is committed twice', async (client) => {
      const run = await runUnderFault(client, incorrect(client), FAULTS.produceLost, ['a'], {
        partitions: 2,
      });

      expect(run).toMatchObject({ outcome: 'returned', delivered: ['a', 'a'] });
    });
  });

  describe.runIf(clientsOf('kafkajs').length > 0)('no-commit-after-failed-send', () => {
    it.for(clientsOf('kafkajs'))(
      '$name: rounds commit the failed record twice and lose the next',
      async (client) => {
        const inRounds = example('no-commit-after-failed-send', 'Incorrect', client, 1);
        const run = await runUnderFault(client, inRounds, FAULTS.produceLost, ['a', 'b']);

        expect(run).toMatchObject({ outcome: 'returned', delivered: ['a', 'a'] });
      },
    );
  });

  describe('no-abortable-handling-around-abort', () => {
    const rule = 'no-abortable-handling-around-abort';
    const fenced = (client: TestClient, section: 'Incorrect' | 'Correct') =>
      runUnderFault(client, example(rule, section, client), FENCED_BEFORE_ABORT, ['a']);

    it.for(clientsOf('kafkajs'))(
      '$name: three aborts fail and the function returns normally',
      async (client) => {
        const run = await fenced(client, 'Incorrect');

        expect([run.outcome, failedAborts(run)]).toEqual(['returned', 3]);
      },
    );

    it.for(clientsOf('confluent', 'rdkafka'))(
      '$name: the branch for abortable errors never runs',
      async (client) => {
        const run = await fenced(client, 'Incorrect');

        expect([run.outcome, failedAborts(run)]).toEqual(['rejected', 1]);
      },
    );

    it.for(clientsOf('rdkafka'))('$name: it loops on an injected refusal', async (client) => {
      const run = await runUnderFault(
        client,
        example(rule, 'Incorrect', client),
        refusedEndTxn(UNKNOWN_SERVER_ERROR),
        ['a'],
      );

      expect(run.outcome).toBe('loops on abort');
    });

    it.for(clientsOf('platformatic'))('$name: it loops', async (client) => {
      expect((await fenced(client, 'Incorrect')).outcome).toBe('loops on abort');
    });

    it.for(clientsOf('kafkajs', 'rdkafka'))(
      '$name: the correct example aborts once and rejects',
      async (client) => {
        const run = await fenced(client, 'Correct');

        expect([run.outcome, failedAborts(run)]).toEqual(['rejected', 1]);
      },
    );
  });

  describe('require-application-recoverable-path', () => {
    const cases = CLIENTS.flatMap((client) =>
      ruleExamples('require-application-recoverable-path', 'Incorrect', client).map((program, index) => ({
        name: `${client.name}, example ${index + 1}`,
        client,
        program,
      })),
    );

    it.for(cases)('$name: it returns normally and the record is lost', async ({ client, program }) => {
      // The kafkajs example swallows the error of the send, the others that of the commit.
      const fault = client.profile === 'kafkajs' ? FAULTS.fencedBeforeSend : FAULTS.fencedBeforeCommit;

      expect(await runUnderFault(client, program, fault, ['a'])).toMatchObject({
        outcome: 'returned',
        delivered: [],
      });
    });
  });
});
